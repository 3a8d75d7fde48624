// What people and their directories call the columns of a list of people.

/**
 * Beside a lone `first` or `last`, a `name` may be the missing half, while a `wholeName` never is.
 * `otherName` and `otherEmail` stand in where the usual columns are missing.
 */
export type Field =
  | "username"
  | "wholeName"
  | "name"
  | "first"
  | "last"
  | "otherName"
  | "email"
  | "otherEmail";

export type Headings = ReadonlyMap<string, Field>;

/** Words are written as `wordOf` gives them, and parted by spaces. */
export function headingsOf(words: Partial<Record<Field, string>>): Headings {
  const lists = Object.entries(words) as [Field, string][];
  return new Map(
    lists.flatMap(([field, list]) => list.split(/\s+/).map((word) => [word, field] as const)),
  );
}

/** In lower case. Only Latin letters lose their accents, since other scripts need theirs. */
export function withoutAccents(text: string): string {
  return text
    .toLowerCase()
    .normalize("NFKD")
    .replace(/(?<=[a-z])\p{M}+/gu, "")
    .normalize("NFC");
}

/** Only the letters before any bracket, as `withoutAccents`. Empty if it has an `@` or a digit. */
export function wordOf(heading: string): string {
  if (/[@\d]/.test(heading)) return "";
  return withoutAccents(heading).replace(/[([].*|\P{L}/gu, "");
}

/** The letters that `wordOf` leaves out: "work" of "Email (Work)". */
export function bracketOf(heading: string): string {
  return withoutAccents(heading).replace(/^[^([]*|\P{L}/gu, "");
}

export const HEADINGS = headingsOf({
  username: `user username usernames login loginname account accountname samaccount samaccountname
    handle benutzer benutzername anmeldename identifiant utilisateur nomdutilisateur usuario
    nombredeusuario nomedeusuario nomeutente gebruikersnaam anvandarnamn brugernavn brukernavn
    tunnus kayttajatunnus nazwauzytkownika uzivatelskejmeno kullanıcıadı логин имяпользователя
    ユーザー名 用户名`,
  wholeName: `fullname fullnames displayname displaynames realname realnames employeename
    employeenames studentname studentnames anzeigename anzeigenames vollstandigername nomcomplet
    nometprenom nomprenom prenomnom nombrecompleto nombreyapellidos nomecompleto nomeecognome
    volledigenaam imieinazwisko nazwiskoiimie jmenoaprijmeni imeiprezime numecomplet adsoyad
    adısoyadı ονοματεπωνυμο фио піб полноеимя 氏名 姓名 성명 hovaten`,
  name: "name names nom nombre nome naam namn navn nimi nume nev isim 名前 이름 الاسم שם",
  first: `first firstname givenname forename vorname prenom voornaam fornamn fornavn etunimi imie
    jmeno meno ime prenume keresztnev ad adı ονομα имя імя 名`,
  last: `last lastname surname familyname nachname familienname nomdefamille apellido apellidos
    sobrenome apelido cognome achternaam efternamn efternavn etternavn sukunimi nazwisko prijmeni
    priezvisko prezime numedefamilie vezeteknev soyad soyadı επωνυμο фамилия прізвище 姓 성`,
  otherName: "preferredname legalname membername contactname",
  email: `${["", "work", "primary", "adresse"].flatMap(mailWords).join(" ")} courriel correo
    correoelectronico`,
  otherEmail: `${["business", "company", "corporate", "office"].flatMap(mailWords).join(" ")}
    userprincipalname upn benutzerprinzipalname primarysmtpaddress emailadres adresemail epost
    epostadress eposta sahkoposti почта элпочта электроннаяпочта メール メールアドレス 邮箱 电子邮件
    이메일`,
});

/** Such as workemail and workmailaddress. */
export function mailWords(prefix: string): string[] {
  return ["mail", "mails", "email", "emails"].flatMap((mail) =>
    ["", "address", "adresse"].map((suffix) => prefix + mail + suffix),
  );
}
