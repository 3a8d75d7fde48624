// Fixed stories, each shrunk from a random one that once reported a breach.
import { expect, test } from "vitest";
import { startSync } from "../../packages/chat/test/support/directory.ts";
import { expectNoBreach } from "./expect-no-breach.ts";
import type { Story } from "./play.ts";

test("P12: a deactivation that names a leaver's address stops mail to it", async () => {
  const steps: Story["steps"] = [
    ["help somebody in whose id has changed", [0, 97770583, 0, 0, 0, 0]],
    ["finishSignOn", [5084937, 0, 0, 0, 0, 0]],
    ["createPasswordLink", [347297107, 0, 0, 0, 0, 0]],
    ["give a leaver's address to a newcomer", [0, 0, 48455865, 313504453, 0, 0]],
    ["createInvite", [0, 0, 0, 0, 0, 0]],
    ["rehire with a new id", [0, 0, 0, 0, 0, 0]],
    ["mailLink", [668430625, 0, 0, 0, 0, 0]],
  ];
  const company = await expectNoBreach({ sharesIds: true, needsGroups: false, steps }, 1);
  expect(company.story).toContain("nina gets the address tom@work.test");
});

test("P12: SCIM's deletion of a newcomer does not say that they have a leaver's address", async () => {
  const steps: Story["steps"] = [
    [
      "lock everybody out of a room",
      [686631850, 794001624, 1063710136, 639049080, 902753993, 588357438],
    ],
    ["provisionPerson", [268507888, 199377553, 786896906, 263273713, 513776996, 1059569232]],
    ["finishSignOn", [915993937, 118887010, 292524795, 1073729383, 176427945, 978101347]],
    [
      "bring one's bot into a room",
      [217261998, 638535758, 293297165, 400835147, 813530620, 904360679],
    ],
    ["createPasswordLink", [616022196, 833954087, 247884248, 215107249, 269896852, 83284775]],
    [
      "give a leaver's address to a newcomer",
      [713744823, 1037701050, 603448077, 648502623, 344940763, 603001424],
    ],
    ["provisionPerson", [926441354, 92251770, 327252187, 844967797, 213741121, 714609919]],
    ["mailLink", [529834880, 197463219, 384107806, 892696111, 912664607, 963631303]],
  ];
  const company = await expectNoBreach({ sharesIds: true, needsGroups: false, steps }, 1);
  expect(company.story.join("\n")).toMatch(
    /nina gets the address tom@work.test.*"remove":true.*tom mailLink/s,
  );
  expect(company.story.find((line) => line.includes('"remove":true'))).not.toContain("tom@");
});

test("P13: an account whose entry is deleted is not in the review before the next sync", async () => {
  const steps: Story["steps"] = [
    ["provisionPerson", [144715806, 357513948, 931182595, 787374676, 543917114, 382038226]],
    ["linkDirectory", [432231032, 85414471, 335282987, 99991290, 572361518, 133907083]],
    ["createAccount", [633502899, 643631283, 1035400120, 303432357, 713655845, 849131177]],
    [
      "somebody takes a colleague's address in the directory",
      [448265977, 12673332, 335538754, 508838114, 45151736, 737013800],
    ],
    ["syncDirectory", [16861566, 185507263, 573813832, 154384539, 962502975, 441754415]],
    ["removeLater", [403224484, 538909546, 921899029, 242573474, 1067659095, 107134833]],
    ["provisionPerson", [976372568, 93294397, 960402062, 97527613, 346519092, 456324185]],
    ["an entry is deleted", [117852074, 1056768474, 4026616, 311936222, 831659341, 943059873]],
    ["provisionPerson", [164733815, 835104962, 541552771, 214596466, 470537520, 819951773]],
  ];
  const company = await expectNoBreach({ sharesIds: true, needsGroups: true, steps }, 1);
  expect(company.story.join("\n")).toMatch(/the directory deletes kim.*"remove":true/s);
  expect(company.rows.accountByName("kim")).toMatchObject({
    inDirectory: true,
    deactivated: false,
  });
  expect(company.rows.accountByName("kim2")?.deactivated).toBe(true);
});

test("P12: SCIM's address gets an account until the chat has seen an id from both sources", async () => {
  const steps: Story["steps"] = [
    [
      "somebody takes a colleague's address in the directory",
      [478476851, 638066370, 553477912, 620168068, 817111378, 279143096],
    ],
    [
      "sign in through the directory",
      [100246097, 823867598, 876675567, 808001365, 149239637, 326607284],
    ],
    ["setAccountActive", [229359632, 631697950, 373643185, 121710549, 500488178, 531788843]],
    [
      "move the team to a second chat",
      [483030976, 90723149, 429047252, 45048061, 1028608324, 383617752],
    ],
    ["provisionPerson", [621942266, 947233463, 738110806, 995143528, 1031029344, 569255034]],
    ["createPasswordLink", [88356445, 918218063, 581569183, 19905036, 589439342, 23288751]],
    ["usePasswordLink", [266890291, 280394532, 299133629, 1006126501, 54617513, 137783128]],
    [
      "somebody takes a colleague's address in the directory",
      [968641537, 160283820, 975077118, 86936113, 192827895, 982059979],
    ],
  ];
  const company = await expectNoBreach({ sharesIds: true, needsGroups: true, steps }, 50);
  expect(company.story.join("\n")).toMatch(
    /second chat.*tom gets account \d+, since SCIM has mapped/s,
  );
});

test("P13: a reactivated account without an entry is left to the next sync", async () => {
  const steps: Story["steps"] = [
    [
      "somebody takes a colleague's address in the directory",
      [91969806, 393619841, 620931841, 195678555, 851743632, 215328369],
    ],
    ["an entry is deleted", [485205466, 406269290, 238294307, 910285464, 183165353, 33475518]],
    ["syncDirectory", [167553825, 918341935, 845965586, 80659826, 91104005, 959359512]],
    [
      "somebody takes a colleague's address in the directory",
      [578671055, 409215388, 881602367, 936281200, 93556550, 209329574],
    ],
    ["linkDirectory", [851202896, 977684857, 1060494189, 281503572, 1059524417, 617155423]],
    ["provisionPerson", [789317143, 206404657, 728331174, 228779063, 200669097, 615926104]],
    ["an entry is deleted", [350283902, 357838759, 1001849317, 962306627, 1045706282, 380790894]],
    [
      "an admin leaves, or comes back",
      [824866227, 978959901, 984750598, 954155317, 454945660, 522957428],
    ],
    ["provisionPerson", [268726376, 170730507, 610597083, 636809836, 441740302, 422245329]],
  ];
  const company = await expectNoBreach({ sharesIds: true, needsGroups: true, steps }, 50);
  expect(company.story.join("\n")).toMatch(
    /the directory deletes kim.*syncDirectory.*"active":true.*"remove":true/s,
  );
  expect(company.rows.accountByName("lea")).toMatchObject({
    inDirectory: true,
    deactivated: false,
  });
  await company.world.clock.finish(startSync(company.world));
  expect(company.rows.accountByName("lea")?.deactivated).toBe(true);
});

test("P12: an id that a password reset has disconnected does not override the owner's mapping", async () => {
  const steps: Story["steps"] = [
    ["setRoomRules", [711584568, 181297027, 758907484, 553998517, 554686104, 646353218]],
    ["updateTeam", [387625353, 220968787, 558650306, 1061128180, 870376701, 205343102]],
    ["steal a password", [483656449, 46172682, 287693023, 1062804949, 118048424, 157440921]],
    [
      "lock everybody out of a room",
      [355415320, 422512791, 982264586, 870774287, 801088002, 668279495],
    ],
    [
      "type a password at single sign-on",
      [850676226, 238086301, 427413537, 145878663, 225341726, 675859470],
    ],
    ["syncDirectory", [691506437, 345242998, 567478363, 968025466, 835434945, 931762438]],
    ["resetPassword", [22413462, 150526912, 693697954, 291266705, 152649826, 439254977]],
    ["setEmail", [905206722, 846300506, 815112439, 184043711, 436919180, 470499326]],
    ["importRoom", [359646400, 784632565, 395660231, 690787322, 595140478, 786431137]],
    ["an entry is deleted", [995113719, 1035957823, 1073289528, 3987911, 436388673, 214058428]],
    ["createAccount", [477069111, 945203371, 961755866, 887218662, 660536579, 570790206]],
    ["setAccountActive", [584639049, 994019417, 526664910, 263339925, 397410132, 633927526]],
    ["usePasswordLink", [387617276, 150842718, 268434743, 195830376, 423033446, 44411885]],
    ["setStatus", [531891575, 560635498, 1051506167, 447232068, 113351245, 882934744]],
    [
      "type a password at single sign-on",
      [378130481, 38402850, 1060877348, 801820274, 512428054, 790061920],
    ],
    ["setAccountActive", [465215458, 290880416, 348246677, 700804061, 1032525954, 525184267]],
    [
      "correct or remove an imported address",
      [910165768, 443210347, 262969515, 41254108, 27460274, 53172818],
    ],
    ["setEmail", [965443461, 123466106, 677860577, 678856046, 643160796, 1001673474]],
    [
      "somebody takes a colleague's address in the directory",
      [383128226, 342412517, 908936055, 788803687, 272253887, 945890087],
    ],
  ];
  const company = await expectNoBreach({ sharesIds: false, needsGroups: true, steps }, 50);
  expect(company.story.join("\n")).toMatch(
    /finishSignOn.*"username":"lea".*resetPassword.*kim gets account 5, since the owner has mapped/s,
  );
});

test("P12: an unused invitation is unclaimed again once the import that named it is undone", async () => {
  const steps: Story["steps"] = [
    ["createAccount", [0, 100235, 648108026, 1007011998, 26188635, 947586315]],
    ["invite all who wait", [988440746, 867070055, 531570285, 658405592, 414259313, 723317192]],
    ["importRoom", [134864626, 246202897, 928639031, 274890558, 562980776, 196886864]],
    ["undoImports", [62267221, 962419473, 881481868, 904703222, 739701685, 605487624]],
    ["createAccount", [676657252, 470658162, 422714857, 926674563, 629513913, 154041248]],
  ];
  const company = await expectNoBreach({ sharesIds: true, needsGroups: false, steps }, 1);
  expect(company.story.join("\n")).toMatch(
    /importPerson \{"name":"nina".*undoImports.*lea createAccount \{"username":"nina"/s,
  );
});

test("P13: an undone import no longer matches an account that is deactivated later", async () => {
  const steps: Story["steps"] = [
    ["move the team to a second chat", [639501250, 367184784, 20774773, 300793867, 837602081, 0]],
    ["importMembers", [110948433, 1003268532, 1045843939, 396981208, 95582565, 775455956]],
    ["undoImport", [356705751, 33780934, 741489733, 393090474, 620018823, 695649448]],
    ["provisionPerson", [731780414, 611014895, 772520899, 463701078, 723592065, 839154206]],
    ["provisionPerson", [415164289, 478996260, 96165795, 1047800051, 54352166, 627546474]],
    ["undoImports", [336154075, 387734446, 131877208, 282126421, 251784076, 225885507]],
    ["importUserGroup", [3879268, 90967148, 933406867, 373584996, 435541279, 215084841]],
  ];
  const { rows } = await expectNoBreach({ sharesIds: false, needsGroups: false, steps }, 1);
  expect(rows.accountByName("tom")?.deactivated).toBe(true);
  // He shares its username, so "an import creates their account deactivated".
  expect(rows.accountByName("tom2")?.deactivated).toBe(true);
});

test("P12: an id that a link to LDAP has disconnected does not override the owner's mapping", async () => {
  const steps: Story["steps"] = [
    ["importPerson", [267177653, 180503425, 146532024, 107760102, 60780285, 1069705971]],
    [
      "an admin leaves, or comes back",
      [953978427, 1031625187, 605690501, 147435783, 709102816, 356155537],
    ],
    ["setAccountActive", [261726909, 305779432, 84384557, 905221234, 1052872373, 443786899]],
    ["post", [506688588, 906071056, 814233037, 806167855, 889775892, 235382886]],
    [
      "sign in through the directory",
      [142171689, 750838284, 172531604, 970060167, 660745150, 202085493],
    ],
    [
      "type a password at single sign-on",
      [880869199, 521108338, 341286283, 403141396, 253406833, 785177959],
    ],
    ["linkDirectory", [661085692, 1035250612, 880266099, 984223394, 260645165, 669262461]],
    [
      "an admin leaves, or comes back",
      [362166064, 286980817, 932977455, 156550076, 433762054, 1013685843],
    ],
    [
      "somebody takes a colleague's address in the directory",
      [172511112, 520377745, 704566374, 971465442, 937303019, 812786533],
    ],
    ["createAccount", [839451353, 121202413, 661531914, 782417619, 882926201, 411910071]],
    [
      "help somebody in whose id has changed",
      [279572413, 95568803, 1043536375, 786827125, 1002073302, 826194910],
    ],
    ["setEmail", [230265529, 114841329, 980660593, 141360242, 716837894, 266475546]],
    [
      "type a password at single sign-on",
      [141336645, 717684902, 331104078, 219107841, 841176594, 1030235781],
    ],
  ];
  const company = await expectNoBreach({ sharesIds: false, needsGroups: false, steps }, 50);
  expect(company.story.join("\n")).toMatch(
    /finishSignOn.*"username":"kim".*linkDirectory.*rob gets account 6, since the owner has mapped/s,
  );
});
