@import gg.jte.Content
@import io.rollcall.server.admin.web.Assets
@param String title
@param Assets assets
@param Content banner
@param Content content
<!DOCTYPE html>
<html lang="en">
<head>
    @template.part.head(title = title, assets = assets)
</head>
<body class="plain">
<main>
    <p class="brand"><svg class="mark" viewBox="0 0 16 16" aria-hidden="true"><path d="M8 1l6 3.5v7L8 15l-6-3.5v-7z"/>
        </svg>Rollcall</p>
    ${banner}
    ${content}
</main>
</body>
</html>
