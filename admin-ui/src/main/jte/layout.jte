@import gg.jte.Content
@import io.rollcall.server.admin.web.PageLayout
@param PageLayout layout
@param Content navigation
@param Content banner
@param Content revision = null
@param Content api = null
@param Content content
<!DOCTYPE html>
<html lang="en">
<head>
    @template.part.head(title = layout.title(), assets = layout.assets())
    <script type="module" src="${layout.assets().path("keys.js")}"></script>
    <script type="module" src="${layout.assets().path("copy.js")}"></script>
    @if(layout.live())
        <script type="module" src="${layout.assets().path("live.js")}"></script>
        <script type="module" src="${layout.assets().path("filter.js")}"></script>
        <script type="module" src="${layout.assets().path("search.js")}"></script>
        <script type="module" src="${layout.assets().path("select.js")}"></script>
    @else
        <script type="module" src="${layout.assets().path("scopes.js")}"></script>
        <script type="module" src="${layout.assets().path("files.js")}"></script>
    @endif
    @if(layout.active().equals("overview") || layout.active().startsWith("ns:"))
        <script type="module" src="${layout.assets().path("fleet.js")}"></script>
        <script type="module" src="${layout.assets().path("timeline.js")}"></script>
    @endif
</head>
<body data-reloads-on-back="${layout.isReloadable() && !layout.live() ? "true" : null}">
<a class="skip" href="#content">Skip to content</a>
<header class="side">
    <a class="brand" href="/" aria-label="Rollcall, overview"><svg class="mark" viewBox="0 0 16 16" aria-hidden="true">
            <path d="M8 1l6 3.5v7L8 15l-6-3.5v-7z"/></svg><span>Rollcall</span></a>
    ${navigation}
    <p class="version">Gateway ${layout.version()}</p>
</header>
<div class="main">
    <div class="bar">
        <form class="search" role="search" action="/search">
            <label class="sr" for="search">Search for a namespace, or for a machine by its name or address.
                To open a node, enter namespace/id.</label>
            <input id="search" name="q" type="search" placeholder="Search for a namespace or machine" maxlength="100"
                autocomplete="off" autocapitalize="none" spellcheck="false" aria-keyshortcuts="/">
            <kbd aria-hidden="true">/</kbd>
        </form>
        @if(layout.live())
            <div class="pill" id="live" role="region" aria-label="Live updates" data-testid="live">
                <span class="dot" aria-hidden="true"></span><span id="live-state" role="status">Connecting</span></div>
            <button class="button" id="pause" type="button" aria-pressed="false" aria-keyshortcuts="p"
                hidden>Pause</button>
        @endif
        <div class="menus" role="region" aria-label="API and account">
        @if(api != null)
        <details class="menu" id="api" name="menu">
            <summary class="button">API</summary>
            <div class="card">${api}@if(revision != null)
                <div class="small revision">This page shows revision ${revision}.</div>@endif</div>
        </details>
        @endif
        <details class="menu" id="menu" name="menu">
            <summary class="button" data-testid="user">${layout.user()}</summary>
            <div class="card">
                <a class="button" href="/account">My account</a>
                <button class="button" id="theme" type="button" hidden>Theme: system</button>
                <button class="button" id="show-help" type="button" hidden>Shortcuts <kbd>?</kbd></button>
                <form method="post" action="/signout">
                    <input type="hidden" name="csrf" value="${layout.csrf()}">
                    <button class="button" type="submit">Sign out</button>
                </form>
            </div>
        </details>
        </div>
        ${banner}
    </div>
    <main id="content" tabindex="-1" data-page="${layout.active()}" data-events="${layout.events()}"
        data-interval-ms="${layout.eventInterval().toMillis()}">
        ${content}
    </main>
</div>
@template.part.help()
@template.part.glossary()
</body>
</html>
