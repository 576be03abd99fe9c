package io.rollcall.server.admin.web;

import gg.jte.Content;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An automatically refreshing page, rendered as HTML. It is divided into parts, which are sections that are refreshed
 * independently. Four parts belong to the layout that all pages share, and the rest are the page's own content.
 *
 * @param navigation the navigation bar, which includes the namespace and node counts
 * @param banner the warning that the gateway's state is stale, which is empty while the state is current
 * @param revision the revision number in the page header
 * @param api the content of the "API" menu, whose URLs include the page's current filter
 */
record RenderedView(
        RenderedPart navigation,
        RenderedPart banner,
        RenderedPart revision,
        RenderedPart api,
        List<RenderedPart> parts) {

    /**
     * Returns the page's own content for a full page load.
     *
     * @param privateSection content for this user only, which is inserted after the page's first section and is never
     *     refreshed
     */
    Content content(Content privateSection) {
        return output -> {
            parts.getFirst().content().writeTo(output);
            privateSection.writeTo(output);
            parts.stream().skip(1).forEach(part -> part.content().writeTo(output));
        };
    }

    /**
     * Returns the parts whose hashes are not in {@code shownHashes}. These are the parts that the browser does not have
     * yet.
     */
    List<RenderedPart> without(Set<String> shownHashes) {
        return all().filter(part -> !shownHashes.contains(part.hash())).toList();
    }

    int length() {
        return all().mapToInt(part -> part.html().length()).sum();
    }

    private Stream<RenderedPart> all() {
        return Stream.concat(Stream.of(navigation, banner, revision, api), parts.stream());
    }
}
