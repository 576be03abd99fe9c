// The configuration of the documentation site. scripts/site copies this directory into target/, sets the environment
// variables, and runs VitePress there.
import { defineConfig } from "vitepress";
import { githubMarkdown } from "./markdown.js";
import { apis, sidebar } from "./pages.js";
import { search } from "./search.js";

const { SITE_BASE, SITE_REPOSITORY } = process.env;

export default defineConfig({
  title: "Rollcall",
  description: "The documentation of Rollcall, a secured multi-tenant gateway for node discovery.",
  base: SITE_BASE,
  srcDir: "pages",
  // The Javadoc includes licenses in Markdown, which are not pages.
  srcExclude: ["public/**"],
  head: [["link", { rel: "icon", type: "image/svg+xml", href: `${SITE_BASE}icon.svg` }]],
  // Write the sidebar and the search options into one shared file instead of into every page.
  metaChunk: true,
  // The tutorial links to the reader's own gateway.
  ignoreDeadLinks: "localhostLinks",
  markdown: { attrs: { disable: true }, config: githubMarkdown },
  // The search index and Mermaid are large, but a browser loads them only when it needs them.
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  themeConfig: {
    logo: "/icon.svg",
    nav: [
      { text: "API references", items: apis.map((api) => ({ ...api, target: "_self" })) },
      ...(SITE_REPOSITORY ? [{ text: "Sources", link: SITE_REPOSITORY }] : []),
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search,
  },
});
