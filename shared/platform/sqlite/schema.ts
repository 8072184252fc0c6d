/** Stored as `PRAGMA user_version`. Raise it whenever older code could misread the tables. */
export const schemaVersion = 1;

/** SQLite compares text by its UTF-8 bytes, as DynamoDB does. Times are in epoch ms. */
export const schema = `
  CREATE TABLE items (
    pk TEXT NOT NULL, sk TEXT NOT NULL, json TEXT NOT NULL,
    due_pk TEXT, due_sk TEXT, repo_pk TEXT, repo_sk TEXT,
    PRIMARY KEY (pk, sk)
  ) STRICT;
  CREATE INDEX items_due ON items (due_pk, due_sk) WHERE due_pk IS NOT NULL;
  CREATE INDEX items_repo ON items (repo_pk, repo_sk) WHERE repo_pk IS NOT NULL;

  CREATE TABLE objects (
    id INTEGER PRIMARY KEY, key TEXT NOT NULL, version TEXT NOT NULL, etag TEXT NOT NULL, at INTEGER NOT NULL, body BLOB NOT NULL
  ) STRICT;
  CREATE INDEX objects_key ON objects (key);

  CREATE TABLE messages (
    id INTEGER PRIMARY KEY AUTOINCREMENT, queue TEXT NOT NULL, body TEXT NOT NULL, visible_at INTEGER NOT NULL, receives INTEGER NOT NULL
  ) STRICT;
  CREATE INDEX messages_due ON messages (queue, visible_at);

  PRAGMA user_version = ${schemaVersion};
`;
