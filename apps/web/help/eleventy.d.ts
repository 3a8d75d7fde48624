// Eleventy ships no types. These cover what site.ts uses.
declare module "@11ty/eleventy" {
  import type MarkdownIt from "markdown-it";

  export interface Configuration {
    setTemplateFormats(formats: readonly string[]): void;
    amendLibrary(format: "md", amend: (markdown: MarkdownIt) => void): void;
    addGlobalData(name: string, value: unknown): void;
    addTemplate(path: string, content: string | object, data?: object): void;
  }

  interface Options {
    readonly config: (configuration: Configuration) => void;
    readonly configPath: false;
    readonly quietMode: boolean;
  }

  // biome-ignore lint/style/noDefaultExport: it describes the library's export
  export default class Eleventy {
    constructor(input: string, output: undefined, options: Options);
    toJSON(): Promise<{ readonly url: string; readonly content: string }[]>;
  }
}
