// Gives the generated API references the light or dark appearance that the reader has chosen for the site.
{
  const choice = localStorage.getItem("vitepress-theme-appearance") ?? "auto";
  const isDark = choice === "auto" ? matchMedia("(prefers-color-scheme: dark)").matches : choice === "dark";
  // Sphinx's theme reads both attributes.
  document.documentElement.dataset.theme = document.documentElement.dataset.mode = isDark ? "dark" : "light";
}
