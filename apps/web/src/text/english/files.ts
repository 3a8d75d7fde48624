export const files = {
  "files.of": "Files",
  "files.size": "{size} KB",
  "files.show": "Show",
  "files.showNamed": "Show {name}",
  "files.save": "Save",
  "files.saveNamed": "Save {name}",
  "files.saving": "{percent}%",
  "files.coming": "Loading {name}",
  "files.noPicture": "No preview available.",
  "files.only": "📎 {names}",
} as const;
