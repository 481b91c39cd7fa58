-- Session State, Store Version 19: from version 18.

-- Attributes a flood of expired messages to the one member that missed them, by putting its id in
-- `detail`. A few such issues stay separate, because they may have had another cause.
WITH missed AS (
    SELECT issue.id, min(delivery.member) AS member
    FROM delivery_issue AS issue
        JOIN message ON message.id = issue.message
        JOIN delivery ON delivery.position = message.position
    WHERE issue.code = 'sendFailed.expired' AND delivery.failure = 'expired'
    GROUP BY issue.id HAVING count(*) = 1
)
UPDATE delivery_issue SET detail = missed.member FROM missed
WHERE missed.id = delivery_issue.id
    AND missed.member IN (SELECT member FROM missed GROUP BY member HAVING count(*) > 20);
