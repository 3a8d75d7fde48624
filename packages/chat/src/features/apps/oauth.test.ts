import { BeginEpochCommand, LIMITS, messageOf, ParleyError } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  authorizationUrl,
  clientIdFor,
  codeForm,
  ISSUER,
  REDIRECT_URI,
  refreshForm,
} from "../../../test/support/oauth-client.ts";
import { World } from "../../../test/support/server-world.ts";
import { team } from "../../../test/support/team.ts";
import { NOBODY } from "../../access/actor.ts";
import { hasRedirect, registerClient } from "./oauth-clients.ts";
import { OAuthError } from "./oauth-error.ts";
import { grantTokens, revokeToken, type TokenResponse } from "./oauth-tokens.ts";

const DOCUMENT_URL = "https://helper.example.org/client.json";

async function scene(document: object = {}) {
  const fetched: string[] = [];
  const fetch = async ({ href }: URL) => {
    fetched.push(href);
    const usual = { client_id: DOCUMENT_URL, client_name: "Helper", redirect_uris: [REDIRECT_URI] };
    return `\uFEFF${JSON.stringify({ ...usual, ...document })}`;
  };
  const { world, ann, bob } = await team(await World.upgraded({ clientDocuments: { fetch } }));
  const { clock, service } = world;
  await ann.call("setAssistantsAllowed", { allowed: true });
  const caller = () => ({ identity: undefined, remote: "", deadlineMs: clock.monotonicMs() + 5e3 });
  const request = (parameters: URLSearchParams) => ({
    node: service.node,
    caller: caller(),
    parameters,
  });
  const grant = (form: URLSearchParams) => clock.finish(grantTokens(request(form)));
  const consent = async (url = authorizationUrl()) => {
    const secret = `a-code-that-is-long-enough-${world.log.lastIndex}`;
    const scopes = { privateRooms: true, conversations: false, write: false };
    await bob.call("authorizeAssistant", { url, secret, scopes });
    return secret;
  };
  return {
    world,
    ann,
    bob,
    fetched,
    request,
    grant,
    consent,
    connect: async () => grant(codeForm(await consent())),
    check: (changes = {}) => bob.call("checkAuthorization", { url: authorizationUrl(changes) }),
    errorOf: (form: URLSearchParams) =>
      grant(form).then(
        () => "none",
        ({ code }) => code,
      ),
    works: ({ access_token }: TokenResponse, resource = `${ISSUER}/mcp`) =>
      clock.finish(service.bots.identifyForMcp(access_token, resource, caller())).then(
        () => true,
        () => false,
      ),
  };
}

test("a code gives what the person chose, for one resource and one hour", async () => {
  const { world, bob, grant, consent, works } = await scene();
  const first = await grant(codeForm(await consent(authorizationUrl({ scope: "write admin" }))));
  expect(first.scope).toBe("read private_rooms");
  expect(await works(first)).toBe(true);
  expect(await works(first, "https://other.example.org/mcp")).toBe(false);
  await world.clock.advance(first.expires_in * 1_000 + 1_000);
  expect(await works(first)).toBe(false);
  const second = await grant(refreshForm(first.refresh_token, { scope: "write" }));
  expect([await works(first), await works(second), second.scope]).toEqual([
    false,
    true,
    first.scope,
  ]);
  expect((await bob.call("listAssistants")).assistants).toMatchObject([
    { name: "Helper", client: "helper.example.org", scopes: { privateRooms: true, write: false } },
  ]);
});

test("the answer keeps the client's query and state, and names the issuer", async () => {
  const { bob } = await scene();
  const redirect_uri = "editor://helper/back?window=1";
  const state = "a&code=b #ü";
  const url = authorizationUrl({ client_id: clientIdFor(redirect_uri), redirect_uri, state });
  const checked = await bob.call("checkAuthorization", { url });
  const secret = "a-code-that-is-long-enough";
  const { redirectUrl } = await bob.call("authorizeAssistant", { url, secret });
  const queryOf = (one: string) => Object.fromEntries(new URL(one).searchParams);
  expect(checked).toMatchObject({ destination: "editor://helper", isLocal: true });
  expect(queryOf(checked.refusalUrl)).toMatchObject({ error: "access_denied", state, iss: ISSUER });
  expect(queryOf(redirectUrl)).toEqual({ window: "1", code: secret, state, iss: ISSUER });
});

test("a bad authorization request gets no code, and only a registered URI is told why", async () => {
  const { check, consent } = await scene();
  for (const [error, wrong] of [
    ["unsupported_response_type", { response_type: "token" }],
    ["invalid_request", { code_challenge: "" }],
    ["invalid_request", { code_challenge_method: "plain" }],
    ["invalid_target", { resource: "https://other.example.org/mcp" }],
  ] as const) {
    const { problem, refusalUrl } = await check(wrong);
    expect(new URL(refusalUrl).searchParams.get("error")).toBe(error);
    await expect(consent(authorizationUrl(wrong))).rejects.toThrow(problem);
  }
  for (const wrong of [{ redirect_uri: `${REDIRECT_URI}/x` }, { client_id: "unknown" }]) {
    await expect(check(wrong)).rejects.toThrow("not registered");
    await expect(consent(authorizationUrl(wrong))).rejects.toThrow("not registered");
  }
  await expect(consent(`${authorizationUrl()}&redirect_uri=x`)).rejects.toThrow("repeated");
  for (const resource of ["", ISSUER, `${ISSUER.toUpperCase()}/mcp/`])
    expect((await check({ resource })).problem).toBe("");
});

test("a bad token request writes nothing, and does not spend the code", async () => {
  const { world, consent, errorOf, grant } = await scene();
  const code = await consent();
  const { lastIndex } = world.log;
  for (const [error, wrong] of [
    ["unsupported_grant_type", { grant_type: "password" }],
    ["invalid_request", { code_verifier: "" }],
    ["invalid_grant", { code_verifier: "another" }],
    ["invalid_grant", { code: "another" }],
    ["invalid_grant", { client_id: "another" }],
    ["invalid_grant", { redirect_uri: `${REDIRECT_URI}/x` }],
    ["invalid_target", { resource: "https://other.example.org/mcp" }],
  ] as const) {
    expect(await errorOf(codeForm(code, wrong)), JSON.stringify(wrong)).toBe(error);
  }
  expect(world.log.lastIndex).toBe(lastIndex);
  const { access_token, refresh_token } = await grant(codeForm(code));
  expect(await errorOf(refreshForm(access_token))).toBe("invalid_grant");
  expect(await errorOf(refreshForm(refresh_token, { client_id: "another" }))).toBe("invalid_grant");
});

test("a reused code is refused, and ends the tokens that it gave", async () => {
  const { consent, grant, errorOf, works } = await scene();
  const code = await consent();
  const tokens = await grant(codeForm(code));
  await errorOf(codeForm(code, { code_verifier: "of somebody who only saw the code" }));
  expect(await works(tokens)).toBe(true);
  expect(await errorOf(codeForm(code))).toBe("invalid_grant");
  expect(await works(tokens)).toBe(false);
  expect(await errorOf(codeForm(code))).toBe("invalid_grant");
});

test("a repeated refresh gets the same tokens, and after five minutes ends the assistant", async () => {
  const { world, connect, grant, errorOf, works } = await scene();
  const form = refreshForm((await connect()).refresh_token);
  const [tokens, atOnce] = await Promise.all([grant(form), grant(form)]);
  expect(atOnce.refresh_token).toBe(tokens.refresh_token);
  await world.clock.advance(240_000);
  const again = await grant(form);
  expect(again).toEqual({ ...tokens, expires_in: expect.closeTo(tokens.expires_in - 240, -1) });
  expect(await works(again)).toBe(true);
  await world.clock.advance(61_000);
  expect([await errorOf(form), await works(tokens)]).toEqual(["invalid_grant", false]);
  expect(await errorOf(refreshForm(tokens.refresh_token))).toBe("invalid_grant");
});

test("a code ends with its time, with many newer ones, and with its sign-in", async () => {
  const { world, bob, consent, errorOf } = await scene();
  const late = await consent();
  await world.clock.advance(LIMITS.oauthCodeMsMax + 1_000);
  expect(await errorOf(codeForm(late))).toBe("invalid_grant");
  const displaced = await consent();
  for (let count = 0; count < LIMITS.assistantsPerAccountMax; count += 1) await consent();
  expect(await errorOf(codeForm(displaced))).toBe("invalid_grant");
  const orphaned = await consent();
  await bob.call("logout");
  expect(await errorOf(codeForm(orphaned))).toBe("invalid_grant");
});

test("P13: no code or refresh token outlasts a deactivation", async () => {
  const { ann, consent, connect, errorOf } = await scene();
  const forms = [codeForm(await consent()), refreshForm((await connect()).refresh_token)];
  for (const active of [false, true]) {
    await ann.call("setAccountActive", { username: "bob", active });
    for (const form of forms) expect(await errorOf(form)).toBe("invalid_grant");
  }
});

test("a restore ends the codes in its backup, which may have been spent since", async () => {
  const { world, consent, errorOf, request } = await scene();
  const form = codeForm(await consent());
  const { node, caller } = request(form);
  const epoch = node.command("beginEpoch", messageOf(BeginEpochCommand, {}), NOBODY);
  await world.clock.finish(node.submit(epoch, caller));
  expect(await errorOf(form)).toBe("invalid_grant");
});

test("while assistants are off, nothing is fetched or refreshed", async () => {
  const { ann, connect, check, errorOf, fetched } = await scene();
  const form = refreshForm((await connect()).refresh_token);
  await ann.call("setAssistantsAllowed", { allowed: false });
  await expect(check({ client_id: DOCUMENT_URL })).rejects.toThrow("turned off");
  expect([await errorOf(form), fetched]).toEqual(["access_denied", []]);
  await ann.call("setAssistantsAllowed", { allowed: true });
  expect(await errorOf(form)).toBe("none");
});

test("a client signs out with either token, and can end no other sign-in", async () => {
  const { world, bob, connect, request } = await scene();
  const tokens = [(await connect()).access_token, (await connect()).refresh_token, bob.token, "x"];
  for (const token of tokens)
    await world.clock.finish(revokeToken(request(new URLSearchParams({ token }))));
  expect((await bob.call("listAssistants")).assistants).toEqual([]);
});

test.each([
  ["another client_id", { client_id: `${DOCUMENT_URL}x` }],
  ["not registered", { redirect_uris: ["https://other.example.org/"] }],
  ["must be none", { token_endpoint_auth_method: "private_key_jwt" }],
])("a metadata document is refused with: %s", async (why, document) => {
  await expect((await scene(document)).check({ client_id: DOCUMENT_URL })).rejects.toThrow(why);
});

test("only a plain HTTPS URL is taken for a metadata document", async () => {
  const { check, fetched } = await scene();
  const host = "helper.example.org";
  for (const client_id of [
    `http://${host}/a`,
    `https://${host}/`,
    `https://a@${host}/a`,
    `https://${host}/a/../b`,
    `https://${host}/a#b`,
  ])
    await expect(check({ client_id })).rejects.toThrow("plain HTTPS URL");
  expect(await check({ client_id: DOCUMENT_URL })).toMatchObject({ documentHost: host });
  expect(fetched).toEqual([DOCUMENT_URL]);
});

test.each([
  "javascript://x/%0aalert(1)",
  "JavaScript://x/",
  "data:text/html,x",
  "file:///x",
  "http://helper.example.org/",
  "http://localhost.example.org/",
  "http://localhost:1@example.org/",
  "https://good.example.org@example.org/",
  "https://helper.example.org/#x",
  "/back",
])("%s is no redirect URI, also in an id that was made by hand", async (uri) => {
  expect(() => clientIdFor(uri)).toThrow("redirect_uris");
  const metadata = JSON.stringify({ redirect_uris: [REDIRECT_URI, uri] });
  const client_id = Buffer.from(metadata).toString("base64url");
  await expect((await scene()).check({ client_id, redirect_uri: uri })).rejects.toThrow(
    ParleyError,
  );
});

test("only a redirect URI on loopback may change, and only its port", () => {
  const client = {
    client_name: "",
    redirect_uris: ["http://127.0.0.1/a", "http://[::1]:1/a", REDIRECT_URI],
  };
  const good = ["http://127.0.0.1:5000/a", "http://[::1]:2/a"];
  const bad = [
    "http://127.0.0.1/b",
    "http://127.0.0.1:99999/a",
    "https://helper.example.org:8/back",
  ];
  expect([...good, ...bad].filter((uri) => hasRedirect(client, uri))).toEqual(good);
});

test("any registration is refused in OAuth's terms, or has a name that can be shown", async () => {
  const start = fc.constantFrom("https://", "http://localhost", "app:/", "");
  const uri = fc.tuple(start, fc.string()).map((parts) => parts.join(""));
  const metadata = fc.record({
    client_name: fc.oneof(fc.string({ unit: "binary", size: "medium" }), fc.jsonValue()),
    redirect_uris: fc.oneof(fc.array(fc.oneof(uri, fc.jsonValue())), fc.jsonValue()),
  });
  const body = fc.oneof(
    metadata.map((one) => JSON.stringify(one)),
    fc.json(),
    fc.string(),
  );
  const holds = (text: string) => {
    try {
      return /^[^\p{Cc}]{1,64}$/u.test(registerClient(text).client_name);
    } catch (cause) {
      return cause instanceof OAuthError;
    }
  };
  await fc.assert(fc.property(body, holds), { numRuns: 1_000 });
});
