-- A letter names an address at which its reader stops all letters without signing in (RFC 8058).

alter table desk.letters add column secret uuid not null unique default gen_random_uuid();
comment on column desk.letters.secret is 'whoever knows it can stop the letters to this person, and do nothing else';
comment on column desk.letters.fault is
    'why it was given up, or why it still waits, in words for officials; null: it was sent, or nothing is known against it';
