// Requests in the shapes that Entra, Okta and Authentik send, against a real server.
import { newSecret } from "@parley/client";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Company, startCompany } from "../../../../../../tests/harness/company.ts";

const TOKEN = newSecret();
const ENTERPRISE = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User";
let company: Company;

beforeAll(async () => {
  company = await startCompany();
  await company.owner.call("setScimToken", { secret: TOKEN });
});
afterAll(() => company.stop());

async function scim(method: string, path: string, body?: unknown) {
  const headers = { authorization: `Bearer ${TOKEN}`, "content-type": "application/scim+json" };
  const response = await fetch(`${company.server.http}/scim/v2/${path}`, {
    method,
    headers,
    body: JSON.stringify(body),
  });
  const [status, location] = [response.status, response.headers.get("location")];
  return { ...JSON.parse((await response.text()) || "{}"), status, location };
}
const patch = (path: string, ...Operations: object[]) =>
  scim("PATCH", path, { schemas: ["urn:ietf:params:scim:api:messages:2.0:PatchOp"], Operations });
const user = (userName: string, more = {}) => ({
  schemas: ["urn:ietf:params:scim:schemas:core:2.0:User"],
  userName,
  externalId: `id of ${userName}`,
  emails: [{ primary: true, type: "work", value: userName }],
  active: true,
  ...more,
});
const create = async (userName: string): Promise<string> =>
  (await scim("POST", "Users", user(userName))).id;
const membersOf = async (path: string) =>
  (await scim("GET", path)).members.map((one: { value: string }) => one.value);

test("Entra creates, finds, changes, disables and deletes a user", async () => {
  const find = () => scim("GET", 'Users?aadOptscim062020&filter=userName+eq+"ADA@a.org"');
  expect(await find()).toMatchObject({ status: 200, totalResults: 0, Resources: [] });
  const more = {
    name: { formatted: "Ada King", familyName: "King", givenName: "Ada" },
    roles: [],
    meta: { resourceType: "User" },
    [ENTERPRISE]: { department: "IT" },
  };
  const { id, status } = await scim("POST", "Users", user("Ada@a.org", more));
  expect([status, (await scim("POST", "Users", user("ada@a.org"))).scimType]).toEqual([
    201,
    "uniqueness",
  ]);
  await patch(
    `Users/${id}`,
    { op: "Replace", path: 'emails[type eq "work"].value', value: "lovelace@a.org" },
    { op: "Add", path: `${ENTERPRISE}:manager`, value: "7" },
    { op: "replace", value: { displayName: "Ada Lovelace", "name.familyName": "Lovelace" } },
    { op: "Replace", path: "active", value: "False" },
  );
  expect((await find()).Resources).toMatchObject([
    { id, active: false, name: { givenName: "Ada", familyName: "Lovelace" } },
  ]);
  expect(await company.person("ada")).toMatchObject({
    email: "lovelace@a.org",
    account: { displayName: "Ada Lovelace", deactivated: true },
  });
  expect(await patch(`Users/${id}`, { op: "replace", path: "active", value: true })).toMatchObject({
    active: true,
  });
  expect([
    (await scim("DELETE", `Users/${id}`)).status,
    (await scim("GET", `Users/${id}`)).status,
  ]).toEqual([204, 404]);
  // A successor with the same address starts afresh.
  expect(await create("ada@a.org")).not.toBe(id);
  expect((await company.person("ada"))?.account?.deactivated).toBe(true);
});

test("Okta takes over an account once the owner has given it its address, and signs it out", async () => {
  const bob = await company.member("bob");
  const body = user("bob@a.org", {
    name: { givenName: "Bob", familyName: "Ek" },
    locale: "en-US",
    groups: [],
    password: "okta-made-this",
  });
  expect(await scim("POST", "Users", body)).toMatchObject({
    status: 409,
    detail: expect.stringContaining("giving it its address"),
  });
  await company.owner.call("setEmail", { username: "bob", email: "bob@a.org" });
  const { id } = await scim("POST", "Users", body);
  expect(Number(id)).toBe(bob.account?.id);
  const signedOut = new Promise((resolve) => bob.onSignedOut(resolve));
  await patch(`Users/${id}`, { op: "replace", value: { active: false } });
  await signedOut;
  for (const active of [true, false])
    expect(await scim("PUT", `Users/${id}`, { ...body, id, active })).toMatchObject({ active });
  expect(await scim("POST", "Users", { userName: "bob@b.org" })).toMatchObject({
    status: 409,
    detail: expect.stringContaining(`forget-restriction ${id}`),
  });
  await company.owner.call("forgetRestriction", { accountId: Number(id) });
  await create("bob@b.org");
  expect((await company.person("bob@b.org"))?.account?.username).toBe("bob2");
  expect(await scim("GET", "Users?startIndex=2&count=1")).toMatchObject({
    startIndex: 2,
    itemsPerPage: 1,
  });
  expect(
    (await company.owner.call("listAudit", { text: "directory deactivate bob" })).entries,
  ).toHaveLength(2);
});

test("the owner can't be deprovisioned", async () => {
  await company.owner.call("setEmail", { username: "boss", email: "boss@a.org" });
  const path = `Users/${await create("boss@a.org")}`;
  for (const answer of [
    await scim("DELETE", path),
    await patch(path, { op: "replace", value: { active: false } }),
  ])
    expect(answer).toMatchObject({
      status: 400,
      detail: expect.stringContaining("Transfer ownership"),
    });
});

test("both keep a group's members, each in its own way", async () => {
  const ids: string[] = [];
  for (let n = 0; n < 103; n += 1) ids.push(await create(`p${n}@a.org`));
  const { id } = await scim("POST", "Groups", {
    displayName: "Everyone",
    externalId: "g1",
    members: [],
  });
  const path = `Groups/${id}`;
  await patch(path, {
    op: "Add",
    path: "members",
    value: ids.map((value) => ({ $ref: null, value })),
  });
  await patch(path, { op: "Remove", path: "members", value: [{ $ref: null, value: ids[0] }] });
  await patch(
    path,
    { op: "remove", path: `members[value eq "${ids[1]}"]` },
    { op: "replace", value: { id, displayName: "All staff" } },
  );
  expect(await membersOf(path)).toEqual(ids.slice(2));
  const { Resources } = await scim(
    "GET",
    'Groups?excludedAttributes=members&filter=displayName eq "All staff"',
  );
  expect([Resources[0].id, Resources[0].members]).toEqual([id, undefined]);
  await scim("PUT", path, {
    displayName: "All staff",
    members: [{ value: ids[0], display: "p0" }],
  });
  expect((await company.owner.call("listUserGroups")).groups).toContainEqual(
    expect.objectContaining({ name: "everyone-group", memberCount: 1 }),
  );
  await patch(path, { op: "remove", path: "members" });
  expect(await membersOf(path)).toEqual([]);
  expect([(await scim("DELETE", path)).status, (await scim("GET", path)).status]).toEqual([
    204, 404,
  ]);
});

test("Entra checks a membership with a filter, in either form", async () => {
  const [inside, outside] = [await create("in@a.org"), await create("out@a.org")];
  const group = async (displayName: string): Promise<string> =>
    (await scim("POST", "Groups", { displayName, members: [{ value: inside }] })).id;
  const [id, other] = [await group("Checked"), await group("Checked too")];
  const find = (kind: string, filter: string, more = "") =>
    scim("GET", `${kind}?excludedAttributes=members&filter=${encodeURIComponent(filter)}${more}`);
  const idsOf = async (filter: string, kind = "Groups") =>
    (await find(kind, filter)).Resources.map((one: { id: string }) => one.id);
  expect(await idsOf(`id eq "${id}" and members eq "${inside}"`)).toEqual([id]);
  expect(await idsOf(`members[value eq "${inside}"] and id eq "${id}"`)).toEqual([id]);
  expect(await idsOf(`id eq "${id}" and members eq "${outside}"`)).toEqual([]);
  expect(await idsOf(`id eq "${other}" and displayName eq "Checked"`)).toEqual([]);
  expect(await idsOf(`id eq "${inside}" and userName eq "IN@a.org"`, "Users")).toEqual([inside]);
  expect(await idsOf(`id eq "${inside}" and manager eq "${outside}"`, "Users")).toEqual([]);
  const paged = await find("Groups", `members eq "${inside}"`, "&startIndex=2");
  expect(paged).toMatchObject({ totalResults: 2, Resources: [{ id: other }] });
  expect(paged.Resources[0]).not.toHaveProperty("members");
  expect((await find("Groups", `id eq "${id}" or id eq "1"`)).scimType).toBe("invalidFilter");
});

test.for([
  { formatted: "Eva van Dam", givenName: "Eva", familyName: "van Dam" },
  { formatted: "Cher", givenName: "Cher", familyName: "" },
])("Authentik gets the name $formatted back, and the user's location", async (name) => {
  const emails = [{ value: `${name.givenName}@a.org`, type: "other", primary: true }];
  const created = await scim("POST", "Users", user(name.givenName, { name, emails, photos: [] }));
  const location = `${company.server.http}/scim/v2/Users/${created.id}`;
  expect(created).toMatchObject({ status: 201, name, location, meta: { location } });
});

test("the address is the primary one or that for work, and another is no substitute", async () => {
  const home = { type: "home", primary: false, value: "family@b.org" };
  const work = (value: string) => ({ type: "work", value });
  const created = await scim("POST", "Users", user("kim", { emails: [home, work("kim@a.org")] }));
  const after = async (...operations: object[]) =>
    (await patch(`Users/${created.id}`, ...operations)).emails[0]?.value;
  const path = 'emails[type eq "work"]';
  expect([
    created.emails[0]?.value,
    await after({ op: "add", path: "emails", value: [home] }),
    await after({ op: "remove", path: "emails", value: [home] }),
    await after({ op: "replace", path, value: { primary: true } }),
    await after({ op: "replace", path, value: work("ray@a.org") }),
    await after({ op: "remove", path }, { op: "add", path: "emails", value: [work("lee@a.org")] }),
    await after({ op: "add", path: "emails", value: [{ ...home, primary: true }] }),
    await after({ op: "remove", path }),
  ]).toEqual([...Array(4).fill("kim@a.org"), "ray@a.org", "lee@a.org", home.value, undefined]);
});

test("no body, filter or id fails the server", async () => {
  const [userId, group] = [
    await create("fuzz@a.org"),
    await scim("POST", "Groups", { displayName: "Fuzz" }),
  ];
  const name = fc.constantFrom(
    "userName",
    "displayName",
    "externalId",
    "active",
    "name",
    "emails",
    "members",
    "",
    "__proto__",
  );
  const value = fc.oneof(fc.jsonValue({ maxDepth: 2 }), fc.string({ unit: "binary" }));
  const operation = fc.record({
    op: fc.constantFrom("Add", "remove", "replace", 1),
    path: name,
    value,
  });
  const body = fc.oneof(
    value,
    fc.dictionary(name, value),
    fc.record({ Operations: fc.array(operation, { maxLength: 3 }) }),
  );
  const path = fc.constantFrom(
    "Users",
    "Groups",
    `Users/${userId}`,
    `Groups/${group.id}`,
    "Users/1e99",
    "Users/x",
  );
  const property = fc.property(
    fc.constantFrom("POST", "PUT", "PATCH"),
    path,
    body,
    fc.string(),
    async (method, at, sent, text) => {
      const query = new URLSearchParams({
        filter: `userName eq "${text}"`,
        count: text,
        startIndex: text,
      });
      for (const { status } of [await scim(method, at, sent), await scim("GET", `${at}?${query}`)])
        expect(status).toBeLessThan(500);
    },
  );
  await fc.assert(property, { seed: 7644, numRuns: 60 });
});
