-- Envelopes now have `act_from` and `corrects`, which earlier releases cannot read. No table
-- changes; this file makes those releases refuse the ledger at their start, in plain words.
select;
