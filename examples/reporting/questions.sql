-- Twelve questions on the demo's season 2024.
-- DuckDB, after pipeline.py: `use feeds`. PostgreSQL: `set search_path = reports`, without 9 and 11.
-- If `reports` holds several ledgers, also group and join by `log`.

-- 1. How many awards were granted, by level and cluster?
select level, cluster, count(*) from awards
where season = '2024' and status = 'GRANTED' group by level, cluster;

-- 2. Which units miss an award only because of their party rating, quotas aside?
select distinct unit from eligibility
where season = '2024' and not requested_met and grounds = 'PARTY_RATING';

-- 3. How many points were lost to reprimands, by issuer?
select issuer, sum(points_lost) from reprimands
where belongs_to = '2024' and points_lost > 0 group by issuer;

-- 4. How do self-scores compare with the latest totals, without units that have left?
select count(*), round(avg(self), 2), round(avg(figure), 2), count(*) filter (where figure < self)
from standings where season = '2024' and self is not null and left_on is null;

-- 5. How often and how much did heads cut?
select cluster, count(*), -sum(amount) from changes
where season = '2024' and author_role = 'HEAD' and amount < 0 group by cluster;

-- 6. How many disagreements were there, and how did they end?
select ending, count(*) from disagreements where season = '2024' group by ending;

-- 7. How many points came back, and how many days did each take?
select code, points_returned, days from disagreements where season = '2024';

-- 8. Which complaints are open?
select code, unit from complaints where season = '2024' and is_open;

-- 9. Who was late?
select owed_by, duty_name, duty_state, days_late from findings
where season = '2024' and days_late > 0;

-- 10. How does the running season compare with 2024, by cluster, in points of today's scale?
select later.cluster, round(avg(later.figure - earlier.figure * later.out_of / earlier.out_of), 2)
from standings later
join standings earlier on earlier.unit = later.unit and earlier.season = later.previous_season
where earlier.season = '2024' and later.rank is not null and earlier.rank is not null
group by later.cluster;

-- 11. What were the figures on 15 December 2024? First run `pipeline.py 2024-12-15`.
select unit, figure from feeds_2024_12_15.standings where season = '2024' and rank is not null;

-- 12. Which criterion lost the most points? Codes differ between criteria sets, so go by name.
select criterion_name, sum(lost) from scores
where season = '2024' and lost > 0 group by criterion_name order by 2 desc limit 1;
