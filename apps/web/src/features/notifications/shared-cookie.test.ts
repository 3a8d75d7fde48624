import { expect, test } from "vitest";
import { commonDomain } from "./shared-cookie.ts";

test.each([
  ["chat.example.org", "https://chat.example.org", "chat.example.org"],
  ["n1.chat.example.org", "N2.Chat.example.org:8080", "chat.example.org"],
  ["n1.eu.example.org", "https://n2.us.example.org:444", "example.org"],
  ["chat.example.org", "mychat.example.org:1", "example.org"],
  ["10.0.0.1", "10.0.0.2:8080", ""],
])("%s and %s share the domain '%s'", (host, page, domain) => {
  expect(commonDomain(host, [page])).toBe(domain);
});
