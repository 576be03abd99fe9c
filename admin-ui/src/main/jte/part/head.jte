@import io.rollcall.server.admin.web.Assets
@param String title
@param Assets assets
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${title} · Rollcall</title>
<link rel="icon" type="image/svg+xml" href="${assets.path("icon.svg")}">
@for(String sheet : assets.styles())
<link rel="stylesheet" href="${sheet}">
@endfor
<script src="${assets.path("theme.js")}"></script>
<script src="${assets.path("forms.js")}"></script>
