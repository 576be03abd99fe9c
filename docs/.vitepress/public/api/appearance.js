// Gives the generated API references the site's icon, and the light or dark appearance that the reader has chosen.
{
  const href = new URL("../icon.svg", document.currentScript.src);
  document.head.append(Object.assign(document.createElement("link"), { rel: "icon", href }));

  const choice = localStorage.getItem("vitepress-theme-appearance") ?? "auto";
  const isDark = choice === "auto" ? matchMedia("(prefers-color-scheme: dark)").matches : choice === "dark";
  // Sphinx's theme reads both attributes.
  document.documentElement.dataset.theme = document.documentElement.dataset.mode = isDark ? "dark" : "light";
}
