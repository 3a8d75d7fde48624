// The manual's script. Pages can be read without it.
import { coloursChosen } from "../../src/features/shared/theme/colours.ts";
import { setUpSearch } from "./search-box.ts";
import "./help.css";

document.documentElement.dataset.colours = coloursChosen();

addEventListener("DOMContentLoaded", () => {
  setUpSearch();
  const contents = document.querySelector(".contents");
  const current = contents?.querySelector<HTMLElement>("[aria-current]");
  // `scrollIntoView` would also move the page, and the place from which Tab goes on.
  if (contents && current) contents.scrollTop = current.offsetTop - contents.clientHeight / 2;
});
