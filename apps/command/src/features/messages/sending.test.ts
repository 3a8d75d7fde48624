import { expect, test } from "vitest";
import { converterFrom } from "./sending.ts";

test("a converted text states its form, so that an edit inherits none", async () => {
  const body = "see https://a.example";
  expect((await converterFrom("commonmark"))(body)).toEqual({ body, exact: false });
  expect((await converterFrom(undefined))(body)).toEqual({ body });
});
