// The lint rules for all JavaScript files. scripts/lint applies them from the root of the repository.
import { fileURLToPath } from "node:url";
import js from "@eslint/js";
import { defineConfig, globalIgnores, includeIgnoreFile } from "eslint/config";
import globals from "globals";

const ASSETS = "admin-ui/src/main/resources/io/rollcall/server/admin/assets";
const BROWSER_FILES = [`${ASSETS}/**/*.{js,mjs}`, "docs/.vitepress/{public,theme}/**/*.{js,mjs}"];

// These files are older than this check. Do not add to the list.
const EXEMPT_FILES = [
  `${ASSETS}/copy.js`,
  `${ASSETS}/filter.js`,
  `${ASSETS}/fleet.js`,
  `${ASSETS}/keys.js`,
  `${ASSETS}/live.js`,
  `${ASSETS}/scopes.js`,
  `${ASSETS}/select.js`,
  `${ASSETS}/theme.js`,
  "docs/.vitepress/config.js",
  "docs/.vitepress/markdown.js",
  "docs/.vitepress/pages.js",
  "docs/.vitepress/prepare.js",
  "docs/.vitepress/public/api/appearance.js",
  "docs/.vitepress/search.js",
  "docs/.vitepress/terms.js",
  "docs/.vitepress/theme/index.js",
  "gateway-client/cli/recipes/mongodb.js",
  "gateway-client/examples/node/register.js",
  "gateway-client/examples/node/rollcall.js",
  "gateway-client/examples/xds/call.js",
];

export default defineConfig(
  includeIgnoreFile(fileURLToPath(new URL("../../.gitignore", import.meta.url))),
  globalIgnores(EXEMPT_FILES),
  js.configs.recommended,
  { files: BROWSER_FILES, languageOptions: { globals: globals.browser } },
  { ignores: BROWSER_FILES, languageOptions: { globals: globals.node } },
);
