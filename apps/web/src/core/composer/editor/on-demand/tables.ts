// Moving between cells, selecting them, and changing rows and columns. Few messages have a table,
// and its cells take text even before this has loaded.
import { keymap } from "prosemirror-keymap";
import type { Command, Plugin } from "prosemirror-state";
import {
  addColumnAfter,
  addRowAfter,
  CellSelection,
  deleteColumn,
  deleteRow,
  deleteTable,
  goToNextCell,
  tableEditing,
} from "prosemirror-tables";

const deleteSelectedTable: Command = (state, dispatch) => {
  const { selection } = state;
  const isWhole =
    selection instanceof CellSelection && selection.isRowSelection() && selection.isColSelection();
  return isWhole && deleteTable(state, dispatch);
};

/** From the last cell, Tab leaves the field. */
export const TABLE_PLUGINS: readonly Plugin[] = [
  keymap({
    Tab: goToNextCell(1),
    "Shift-Tab": goToNextCell(-1),
    Backspace: deleteSelectedTable,
    Delete: deleteSelectedTable,
  }),
  tableEditing(),
];

export const TABLE_COMMANDS = { addRowAfter, addColumnAfter, deleteRow, deleteColumn, deleteTable };
