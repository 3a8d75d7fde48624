// Moving between cells, selecting them, and changing rows and columns. Few messages have a table,
// and its cells take text even before this has loaded.
import { keymap } from "prosemirror-keymap";
import { type Command, type Plugin, Selection, type Transaction } from "prosemirror-state";
import {
  addColumn,
  addRow,
  CellSelection,
  deleteColumn,
  deleteRow,
  deleteTable,
  goToNextCell,
  isInTable,
  selectedRect,
  TableMap,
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

function moveToCell(tr: Transaction, tableStart: number, row: number, column: number): Transaction {
  const table = tr.doc.resolve(tableStart).parent;
  const cell = tableStart + TableMap.get(table).positionAt(row, column, table);
  return tr.setSelection(Selection.near(tr.doc.resolve(cell + 1)));
}

const addRowAfter: Command = (state, dispatch) => {
  if (!isInTable(state)) return false;
  const rect = selectedRect(state);
  dispatch?.(moveToCell(addRow(state.tr, rect, rect.bottom), rect.tableStart, rect.bottom, 0));
  return true;
};

const addColumnAfter: Command = (state, dispatch) => {
  if (!isInTable(state)) return false;
  const rect = selectedRect(state);
  const tr = addColumn(state.tr, rect, rect.right);
  dispatch?.(moveToCell(tr, rect.tableStart, rect.top, rect.right));
  return true;
};

export const TABLE_COMMANDS = { addRowAfter, addColumnAfter, deleteRow, deleteColumn, deleteTable };
