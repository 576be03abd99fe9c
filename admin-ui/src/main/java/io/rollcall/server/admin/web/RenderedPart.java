package io.rollcall.server.admin.web;

import gg.jte.Content;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A {@link Part} (a section of a page that is refreshed as a unit), rendered as HTML.
 *
 * @param hash identifies this version of the part. In each refresh request, the browser sends the hashes of the parts
 *     that are on screen.
 */
record RenderedPart(String id, String hash, String html) {

    static RenderedPart of(String id, String html) {
        byte[] content = html.getBytes(StandardCharsets.UTF_8);
        return new RenderedPart(id, Digest.of(List.of(id.getBytes(StandardCharsets.US_ASCII), content)), html);
    }

    /** Returns this section's HTML element, for inclusion in a full page load. */
    Content content() {
        return output -> output.writeContent(element());
    }

    /** Returns the HTML of a refresh response, in which each part replaces the element with the same id. */
    static String replacements(List<RenderedPart> parts) {
        return parts.stream().map(RenderedPart::element).collect(Collectors.joining());
    }

    private String element() {
        return "<div id=\"" + id + "\" data-hash=\"" + hash + "\">" + html + "</div>";
    }
}
