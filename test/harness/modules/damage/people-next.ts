/** The next release of people.ts. */

import { People as Before } from './people.ts';

export class People extends Before {
  migrations = [...this.migrations, 'CREATE INDEX by_note ON people (note)'];

  notes = this.view(() => this.database.value('SELECT count(note) FROM people NOT INDEXED'), {
    reader: true,
  });
}
