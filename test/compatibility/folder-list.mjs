/** A list in a `FolderStateMachine`, written against 0.6.0. It takes the place of the list on SQLite in `service.mjs`. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Like an LSM tree, the store has files that never change, one for each value, and a head that names the last. */
export const folderListOf = ({ FolderStateMachine }, onExecute) =>
  class FolderList extends FolderStateMachine {
    smId = 2;

    openStore(folder) {
      const head = join(folder, 'head.json');
      return { folder, length: 0, ...(existsSync(head) && JSON.parse(readFileSync(head, 'utf8'))) };
    }

    closeStore() {}

    readPosition({ position }) {
      return position;
    }

    applyBatch(store, operations, position) {
      const write = (file, content) => {
        writeFileSync(join(store.folder, 'next'), content);
        renameSync(join(store.folder, 'next'), join(store.folder, file));
      };
      const results = operations.map(({ value }) => {
        onExecute();
        write(`${store.length}.value`, value);
        return ++store.length;
      });
      store.position = position;
      write('head.json', JSON.stringify({ length: store.length, position }));
      return results;
    }

    isImmutable(file) {
      return file.endsWith('.value');
    }

    query() {
      return this.#values();
    }

    #values() {
      const { folder, length } = this.store;
      return Array.from({ length }, (_, index) => readFileSync(join(folder, `${index}.value`), 'base64'));
    }

    stateHash() {
      return createHash('sha256').update(JSON.stringify(this.#values())).digest();
    }
  };
