-- Keys of one-time codes are stored encrypted. The database never sees the key that encrypts them, so the program encrypts
-- the stored ones (20 bytes) right after migrating.

alter table ledger.local_accounts
    drop constraint local_accounts_code_key_check,
    add constraint local_accounts_code_key_check check (octet_length(code_key) >= 20);
comment on column ledger.local_accounts.code_key is
    'the key of the one-time codes (RFC 6238), as a Fernet token; null: none are asked for';
