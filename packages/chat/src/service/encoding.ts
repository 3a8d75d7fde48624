export { equalBytes } from "../bytes.ts";
