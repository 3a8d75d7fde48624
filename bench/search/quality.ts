// Recall and precision of word forms, by data that others have labelled. The arguments are
// treebanks of Universal Dependencies, such as de_pud-ud-test.conllu, and a German word list.
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { withForms } from "../../packages/chat/src/search/forms.ts";
import { findPhrases, lookupsOf, type Phrase } from "../../packages/chat/src/search/phrases.ts";
import { find, invert } from "../../packages/chat/src/search/postings.ts";
import { indexedForm, wordsOf } from "../../packages/chat/src/search/words.ts";
import { table, whole } from "../stats.ts";

const QUERIES = 500;
const CONTENT_WORDS = ["NOUN", "VERB", "ADJ"];
/** The texts that one index can number. */
const TEXTS_MAX = 65_536;

/** A typed word, and the texts that it should find. */
type Question = readonly [typed: string, wanted: ReadonlySet<number>];

function evenSample<Item>(items: readonly Item[], count: number): Item[] {
  const step = Math.ceil(items.length / count);
  return items.filter((_, at) => at % step === 0);
}

/** Searches as a node does: candidates come from the index, and are matched against their text. */
function searcherOf(texts: readonly string[]): (phrase: Phrase) => number[] {
  const indexed = texts.map(indexedForm);
  const buckets = invert(new Map(indexed.entries()), Buffer.byteLength(indexed.join("")));
  return (phrase) => {
    const lists = lookupsOf(phrase).map((lookups) => {
      const ids = new Set<number>();
      for (const lookup of lookups) {
        for (const bucket of buckets.filter((_, at) => lookup.isInner || at === lookup.bucket))
          find(bucket, 0, lookup, (id) => ids.add(id));
      }
      return ids;
    });
    return [...(lists[0] ?? [])].filter(
      (id) => lists.every((ids) => ids.has(id)) && findPhrases(texts[id] ?? "", [phrase]),
    );
  };
}

/** Recall and precision without forms and with them, as means over the questions. */
function measure(texts: readonly string[], questions: readonly Question[], tag: string): string[] {
  const search = searcherOf(texts);
  const percent = (shares: readonly number[]): string =>
    `${whole((100 * shares.reduce((sum, one) => sum + one, 0)) / shares.length)}%`;
  const cells = [false, true].flatMap((hasForms) => {
    const recalls: number[] = [];
    const precisions: number[] = [];
    for (const [typed, wanted] of questions) {
      const phrase = { words: wordsOf(typed), isBegun: false, typed };
      const found = search(hasForms ? withForms(phrase, `${tag},en`) : phrase);
      const right = found.filter((id) => wanted.has(id)).length;
      recalls.push(right / wanted.size);
      if (found.length > 0) precisions.push(right / found.length);
    }
    return [percent(recalls), percent(precisions)];
  });
  return [whole(questions.length), ...cells];
}

/** A word should find the sentences with its lemma. Lemmas of a single sentence are left out. */
function measureTreebank(file: string): string[] {
  const tag = basename(file).slice(0, 2);
  const sentences = readFileSync(file, "utf8").trim().split("\n\n").slice(0, TEXTS_MAX);
  const byLemma = new Map<string, Set<number>>();
  const questions = new Map<string, Set<number>>();
  for (const [id, sentence] of sentences.entries()) {
    for (const line of sentence.split("\n")) {
      const [, form = "", lemma = "", kind = ""] = line.split("\t");
      if (![form, lemma].every((one) => /^[\p{L}\p{M}]+$/u.test(one))) continue;
      const wanted = byLemma.get(wordsOf(lemma)) ?? new Set();
      byLemma.set(wordsOf(lemma), wanted.add(id));
      // Japanese treebanks cut the endings off a verb, and nobody types the rest.
      if (CONTENT_WORDS.includes(kind)) questions.set(tag === "ja" ? lemma : form, wanted);
    }
  }
  const texts = sentences.map((one) => /^# text = (.*)$/m.exec(one)?.[1] ?? "");
  const repeated = [...questions].filter(([, wanted]) => wanted.size > 1);
  return measure(texts, evenSample(repeated, QUERIES), tag);
}

/**
 * A noun should find the nouns that consist of it and another word of the list. Nothing says which
 * of its other hits are right, such as its plural, so only recall is told.
 */
function measureCompounds(file: string): string[] {
  const listed = readFileSync(file, "utf8").split("\n");
  const nouns = new Set(listed.filter((one) => /^\p{Lu}/u.test(one)).map(wordsOf));
  const texts = evenSample([...nouns], TEXTS_MAX / 4);
  const compounds = new Map<string, Set<number>>();
  for (const [id, word] of texts.entries()) {
    for (let at = 4; at <= word.length - 4; at += 1) {
      const head = word.slice(0, at);
      const first = nouns.has(head) ? head : head.replace(/s$/, "");
      if (!nouns.has(first) || !nouns.has(word.slice(at))) continue;
      for (const part of [first, word.slice(at)])
        compounds.set(part, (compounds.get(part) ?? new Set<number>()).add(id));
    }
  }
  const cells = measure(texts, evenSample([...compounds], QUERIES), "de");
  return cells.with(2, "").with(4, "");
}

const rows = process.argv
  .slice(2)
  .map((file) => [
    basename(file).replace(/-ud-.*/, ""),
    ...(file.endsWith(".conllu") ? measureTreebank(file) : measureCompounds(file)),
  ]);
const header = ["data", "words", "recall, exact", "precision, exact"];
console.log(table([...header, "recall, forms", "precision, forms"], rows));
