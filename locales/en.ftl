# The words of Sealpost, for the window, the tray and the notifications.
#
# Words for people: device, group, relay, pairing code, "on relay", waiting, removed,
# delivery issue, "this computer". An error has three parts: what happened (the value),
# .why and .action. Keys are shared by all languages; a test compares them.

## Files

file-code = sealpost-code.png
file-backup = Sealpost backup
file-picture = Picture
file-text = Text

## Notifications

notification-something = There is something new
notification-attention = Something needs your attention
notification-who =
    { $count ->
        [one] A message from { $author }
       *[other] { $others ->
            [0] { $count } messages from { $author }
            [one] { $count } messages, the last one from { $author }
           *[other] { $count } messages, the last one from { $author }
        }
    }
notification-text =
    { $more ->
        [0] { $author }: { $text }
        [one] { $author }: { $text } (and { $more } earlier)
       *[other] { $author }: { $text } (and { $more } earlier)
    }
notification-unknown = { $author } wrote something that this version can’t show
notification-issues =
    { $count ->
        [one] A message wasn’t delivered properly
       *[other] { $count } delivery issues
    }
    .about = Open the list to see what happened and what to do.

## Words used everywhere

back = Back
close = Close
copied = Copied
copy = Copy
quit = Quit
try-again = Try again
error-code = Error code: { $code }
this-device = This device
cancel = Cancel
save = Save
show-more = Show more
as-system = Match system
confirm-does = What this does
confirm-does-not = Keep in mind

## Starting, and when nothing can be opened

starting = Opening your groups…
failed-title = Sealpost can’t open your groups
failed-ways = You can restore a backup alongside your data, and export what can still be read.
retire-group = Go on without the damaged group
retire-group-do = Go on without it
retire-group-title = Go on without the damaged group?
retire-group-export-first = If you want what can still be read of it, export your messages first. Later exports leave it out.
retire-group-does = Sealpost stops trying to open it, and any other group that is damaged. You can restore it from a backup, or pair with it again.
retire-group-not-deleted = Nothing is deleted: its file stays in the profile folder under another name.
retire-group-not-told = The other members aren’t told. One of them can remove this device’s old entry.
failed-untouched = Nothing was changed or deleted. Your data is as it was.

## First start, and adding a group

first-title = Private messages, by your own post
first-lead = Between your devices and small groups, through a relay that you can run yourself.
name-label = This device’s name
name-hint = The other devices in a group see this name.
name-empty = Give this device a name.
name-too-long = This name is too long: { $bytes } bytes (at most { $max }).
start-title = Add a group
way-start = Start a group
way-start-about = You get a pairing code for adding other devices.
way-join = Join a group
way-join-about = With a code that another device shows you. No camera is needed.
way-join-link = Paste it as a link
way-join-picture = Open it as a picture
way-join-typed = Type a code that is read out to you
start-group = Start a group
start-group-busy = Starting the group…
join-with-code = Join with a code
relay-choice = Relay
relay-choice-here = Run one on this computer
relay-choice-address = I have a relay address
relay-address-label = Relay address
relay-address-hint = It begins with trueseal:// and comes from whoever runs the relay.

## Pairing: show a code

pair-title = Pair a device
pair-title-group = Pair a device with { $group }
pair-device = Pair a device
pair-show = Show my code
pair-enter = Enter a code
pair-show-needs-group = Which group is it for?
    .about = A code brings a device into a group. Choose the group, or start one.
pair-show-no-group = There is no group yet
    .about = A code brings a device into a group: start one first.
qr-label = Pairing code as a picture
pair-how = How pairing works
pair-needs-relay = No device can join until the relay can be reached.
pair-alone = No Sealpost on the other device? A phone needs only its browser.
pair-alone-write = Write without pairing
pair-how-open = On the other device, choose “Join with a code”.
pair-how-give = Show it this picture, send it this link, or read it a code.
pair-how-compare = Compare four words on both screens, and accept.
enter-how-ask = On a device in the group, choose “Pair a device”.
enter-how-give = Paste its link, open its picture, or type the code that is read to you.
enter-how-compare = Compare four words on both screens.
code-valid-until = Valid until { $time }
code-minutes-left = { $minutes ->
    [one] one minute left
   *[other] { $minutes } minutes left
}
code-seconds-left = { $seconds ->
    [one] one second left
   *[other] { $seconds } seconds left
}
code-link = Or as a link
code-copy = Copy the link
code-close = Close the code
code-anyone = Anyone who sees this can ask to join; you will confirm. The code closes when you leave this page.
code-preparing = Making a code…
code-new = Get a new code
code-closed-accepted = The device is in. This code is closed.
code-closed-cancelled = You closed this code.
code-closed-expired = This code expired after ten minutes.
code-closed-why = A closed code lets nobody in. For another device, get a new one.
code-closed-left = The pairing code was closed because you left its page.
requests-title = Devices asking to join
requests-none = None yet. A device that uses your code appears here.
request-compare = asks to join. Accept only if its screen shows these four words:
request-accept = Accept
request-dismiss = Dismiss
request-looks-like = Careful: this name looks like { $member }, which is already in the group. Only the four words show which device this is.
request-stale-accepted = { $name } used a code that has already let another device in. Show it a new code so it can join.
request-stale-closed = { $name } used a code that is closed. Show it a new code so it can join.
admission-dropped-full = { $name } is not in the group after all: others were let in at the same time, and the group is full.
admission-dropped-removed = { $name } is not in the group after all: it has since been removed.
cohesion-unlisted = The others don’t list this device at the moment. What it sends waits until they do.
cohesion-admission-void = The device that let this one in was removed at the same time, so the others don’t count this one as a member. Leave the group and join again with a code from a current member.
cohesion-cut-off = The device that let this one in is gone, and nothing has been heard from the rest. They may be offline. If this continues, the group has split: leave it and join again with a code from one of them.
request-spoken = { $name } asks to join. Its words: { $words }
words-label = Four words
code-save = Save the picture
code-saved = The picture was saved.

## Pairing: a code to read out

spoken-title = Or read it out
spoken-about = For a device that can’t scan and can’t get the link: a number and three words, over the phone or across the room.
spoken-start = Get a code to read out
spoken-other = Get another code
spoken-reaching = Asking the relay for a code…
spoken-type = Type this on the other device:
spoken-label = Code to read out
spoken-relay = If it asks for the relay: { $relay }
spoken-relay-label = Web address of the relay
spoken-relay-hint = For example, relay.example.org, 192.0.2.7:7703 or https://relay.example.org. Whoever runs the relay knows it. Leave this empty to try the relay’s usual address.
spoken-relay-again = Try this address
spoken-relay-usual = Try the usual address
spoken-one-guess = It is good for one device and one try.
spoken-aloud = The code is { $code }
spoken-met = Another device has typed a code. Checking whether it matches…
spoken-passing = The codes match. The invitation is on its way…
spoken-silent = The other device has been silent for a while. If its program was closed, get another code.
spoken-done = The other device has the invitation. When it asks to join, compare the four words.
spoken-take-back = Cancel the code
lost-given = The code that was read out is gone
    .about = Sealpost was closed or locked while the code was open. Nobody can join with it. Get a new one.
lost-taken = Joining with the code was interrupted
    .about = Sealpost was closed or locked before the invitation arrived. The code is used up: ask for a new one.
lost-text = The text wasn’t handed over
    .about = Sealpost was closed or locked before the other side had it. Start again with a new code.

## Pairing: enter a code

enter-label = Pairing code or link
enter-hint = Paste it as it is, or type what is read out to you, such as 7 velvet cottage abbey.
enter-open-image = Open a picture of the code
enter-drop = or paste or drop one here
enter-connect = Connect
enter-connecting = Connecting…
preview-relay = This code leads to the relay
preview-relay-key = Its key:
preview-token = This code has no relay address
preview-nothing-yet = Nothing has been contacted yet. If you connect, this device asks to join as { $name }.
enter-words = Suggested words:
enter-words-how = Press the down arrow to choose.
enter-words-spoken = { $words }. Press the down arrow to choose.
enter-understood = Understood as { $code }
enter-more = A code to read out has a number and three words. { $count ->
    [one] One word so far.
   *[other] { $count } words so far.
}
enter-relay = Through which relay?
enter-relay-group = used by { $name }
enter-relay-found = found on this network
enter-relay-other = Another one
enter-relay-label = Name or address of the relay
enter-relay-hint = The other device shows it under the code, such as 192.0.2.7 or relay.example.org.
enter-reaching = Reaching the relay…
enter-waiting = Waiting for the other device…
enter-waiting-long = Nobody has answered yet. Is the code’s number correct, and does the other device still show the code?
enter-met = The other device is there. Checking whether the codes match…
enter-passing = The codes match. The invitation is on its way…
enter-silent = Nothing has come from the other device for a while. If its program was closed, ask for a new code.
enter-arrived = The invitation is here.
enter-give-up = Stop waiting

## Pairing: the joining side

join-title = Are these the words on the other device?
join-about = The other device shows four words beside this device’s name. Compare all four, in order.
join-preparing = Working out the four words…
words-same = Same
words-different = Different
words-different-about = If they differ, somebody may be in between. “Different” stops here, and this device joins nothing.
join-wait-title = Almost there
join-refused-title = This request was refused
join-wait-about = You said that these words are the same:
join-wait-accept = Waiting for somebody to press “Accept” on the other device. If the code has closed, nobody will see your request: ask for a new code.
join-wait-finish = The group is being set up on this device.
join-wait-sending = Your request is on its way to the relay.
join-wait-refused = The relay refused the request for good. Cancel joining and try again with a new code. If that doesn’t help, ask whoever runs the relay.
join-wait-relay = Waiting for the relay. The request goes out automatically as soon as the relay answers.
join-cancel = Cancel joining
join-cancel-about = You can leave this page; the request stays until you cancel it.
paired = Paired. Say hello!

## Handing a text to anyone

texts-title = Hand a text to anyone
texts-about = Send or receive a text with a one-time code. The other side needs no group, only Sealpost or any Magic Wormhole program. The text isn’t saved.
texts-send = Send a text
texts-receive = Receive a text
texts-way = Just handing over a text?
texts-text = Text
texts-get-code = Get a code
texts-relay-here = The one on this computer
texts-passing = The codes match. The text is on its way…
texts-done = The other side has the text.
texts-again = Another text
texts-code = Code
texts-code-hint = As the other side reads it out, such as 7-velvet-cottage-abbey.
texts-receive-button = Receive
texts-arrived = This is the text:
texts-copy = Copy the text
texts-receiving = The codes match. The text is on its way…
texts-tell = Other Magic Wormhole programs can find this relay at

## Groups and their connection

groups-label = Groups
groups-show = Show the groups
group-add = Add a group
group-unnamed = New group
group-default-name = My devices
unread = { $count ->
    [one] one unread message
   *[other] { $count } unread messages
}
group-devices = { $count ->
    [one] only this device
   *[other] { $count } devices
}
connection-short-connecting = Connecting…
connection-short-none = No connection
connection-short-unsupported = Wrong version
status-short-not-joined = No longer a member
status-short-restored = From a backup
status-short-left = Left the group
status-short-removed = Was removed
status-short-admission-void = Was not let in
status-short-destroyed = Was destroyed
status-short-group-full = Was full
status-short-store-reset = Started over
status-short-refused = Request refused
status-short-leaving = Leaving…
status-short-destroying = Being destroyed…
relay-here = this computer
status-joining = Joining…
status-not-joined = This device is not in the group any more
status-restored = This group is from a backup
status-left = This device has left the group
status-removed = This device was removed from the group
status-admission-void = This device was not let in after all
status-destroyed = The group was destroyed
status-group-full = The group was full
status-store-reset = This device started over and is not in the group any more
status-leaving = Leaving the group…
status-destroying = Destroying the group…
connection-connected = Connected through { $relay }
connection-connecting = Connecting through { $relay }…
connection-disconnected = No connection through { $relay }; trying again
    .action = Check that the relay is running. What you write waits here and goes out automatically.
connection-name-not-found = The name { $relay } wasn’t found on this network
    .action = Check the name in the relay’s address, and this computer’s connection.
connection-refused = No relay is running at { $relay }
    .action = Start the relay, or check the port in its address. What you write waits here.
connection-refused-here = The relay on this computer isn’t running
    .action = Switch it on below, or see why it isn’t running. What you write waits here and goes out automatically.
connection-no-answer = No answer from { $relay }
    .action = It is off, on another network, or a firewall is in the way. What you write waits here and goes out automatically.
connection-something-else = What answers at { $relay } is not a relay
    .action = Check the port in the relay’s address; another program is listening there.
connection-wrong-key = Another relay answers at { $relay }; nothing was given to it
    .action = Ask whoever runs the relay for its current address.
connection-no-relay = This group has no relay yet
    .action = Choose one with “Change the relay”: the one on this computer, or one whose address you have.
connection-lost = The connection through { $relay } was lost; trying again
    .action = Nothing to do. What you write waits here and goes out automatically.
connection-unavailable = The relay at { $relay } is unavailable right now; trying again
    .action = Whoever runs the relay can see why, often a full disk. What you write waits here.
connection-unsupported = The relay at { $relay } needs another version of Sealpost
    .action = Update whichever is older: Sealpost here, or the relay.
group-name = Group name
group-name-hint = Everybody in the group sees it, and so does every device that joins later.
group-rename = Rename the group
group-renamed = The group is now called { $group }.
members-full = The group is full: it holds at most { $max } devices. Remove one that is no longer used.
clock-ahead = This computer’s clock is fast by { $span }. Correct it: a wrong clock makes messages expire too soon or be refused.
clock-behind = This computer’s clock is slow by { $span }. Correct it: a wrong clock makes messages expire too soon or be refused.
ended-about = Nothing more can be written here. This device keeps its messages.
ended-about-restored = You can still read its messages, but not write or receive any: a restored device has new keys, so that it can’t be a second copy of the old one. To come back, ask for a pairing code; that adds a separate group next to this one.
ended-about-left = You can still read earlier messages. To come back, ask for a pairing code.
ended-about-leaving = The others are told as soon as the relay answers. Nothing more can be written here. This device keeps its messages.
ended-about-destroying = The others are told as soon as the relay answers. Nothing more can be written here. Each device keeps its messages.
ended-about-store-reset = To come back, ask for a pairing code, and remove this device’s old entry on another device.
ended-about-removed = Another device has removed this one. You can still read earlier messages; messages that were waiting won’t go out. To come back, ask for a pairing code.
ended-about-admission-void = The device that let this one in was itself removed at the same time, so the others never counted this one as a member. To get in, ask a device in the group for a new pairing code.
ended-about-group-full = The group was full: others were let in at the same time. Ask somebody to make room, then ask for a new code.
ended-about-destroyed = A device in the group has ended it for everybody. You can still read earlier messages.

## Messages

messages-label = Messages
messages-loading = Opening the messages…
messages-spoken = { $count } new messages
message-spoken = { $name }: { $text }
message-mine = From this device
# Behind an author's name: the phone that the message was written on.
message-via = from { $phone }
message-unknown = A message that this version can’t show
message-show-all = Show all of it
message-written = written { $moment }
new-messages = New messages
jump-end = Go to latest
jump-new = { $count ->
    [one] One new message
   *[other] { $count } new messages
}
day-today = Today
day-yesterday = Yesterday
empty-alone = It’s just this device so far
empty-alone-about = Pair a second device, and what you write here arrives there.
empty-new = Only on this computer so far
empty-new-about = What you write is kept here and on the phones that you pair. Devices that join later see what is written from then on.
kept-hint = So far only on this computer and its phones. Devices that join later see what is written from then on.
empty-group = No messages yet
empty-group-about = What you write goes to every device in this group, and nobody else can read it. A device that joins later doesn’t get what was written before.
empty-ended = No messages
empty-ended-about = None of this group’s messages are on this device.
composer-label = Write a message
composer-unsent = Your draft won’t be kept.
composer-unsent-copy = Copy the draft
composer-left = { $left ->
    [one] one byte left
   *[other] { $left } bytes left
}
composer-too-long = { $over ->
    [one] One byte too long (at most { $max }).
   *[other] { $over } bytes too long (at most { $max }).
} Shorten it or split it in two; nothing is cut off.
send = Send
composer-draft-too-long = A draft this long (over { $max } bytes) is kept only while this window is open.
message-failed-spoken = Not delivered: { $text }
message-retry = Retry
message-retry-of = Retry: { $text }
message-retried = On its way again.
message-copy = Copy the text
message-copy-of = Copy the text: { $text }
message-delete = Delete
message-delete-of = Delete: { $text }
message-delete-title = Delete this message here?
message-delete-does = The message is deleted from this device, along with its entry under delivery issues.
message-delete-not = Any copies already on the relay still go to their devices.
message-deleted = Deleted on this device.

## How far an own message has come

delivery-open = Show it for each device
delivery-nobody = Kept here
delivery-waiting = Waiting
    .count = { $count } waiting
delivery-sending = Sending
    .count = { $count } sending
delivery-on-relay = On relay for { $count } of { $total }
delivery-on-relay-one = On relay
delivery-failed = Failed
    .count = { $count } failed
delivery-too-large = too large for the relay
    .action = The relay only accepts smaller messages. Send it in parts.
delivery-malformed = the relay could not read it
    .action = Update Sealpost on this device, then write it again.
delivery-expired = not taken within 30 days
    .action = The relay couldn’t be reached for 30 days. Check it, then write the message again.
detail-title = Where this message is
detail-written = Written { $moment }
detail-nobody = Nobody else was in the group when you wrote this. It is kept on this computer and its phones; devices that joined later don’t have it.
detail-kept = Devices fetch it when they are online. The relay keeps it until { $date } at the latest.
detail-no-receipt = “On relay” is all that Sealpost can know. Devices don’t report whether a message was fetched or read.

## Members

members-title = { $count ->
    [one] Members: this device only
   *[other] Members ({ $count })
}
members-about = Every device in a group is equal: none of them is the main one.
fingerprint = Fingerprint
member-title = Device
member-since = In the group since
member-added-by = Added by
member-added-by-unknown = Not known to this device
member-last = Last message { $when }
member-last-message = Last message
member-no-message = No message yet
member-no-presence = Nobody but the relay’s owner can see whether a device is switched on right now.
member-remove = Remove from the group
member-removed = { $name } was removed.
compare-title = Compare code
compare-about = A code made from both devices’ keys. If { $name } shows the same one, nobody is in between.
compare-show = Show the code
compare-how = On { $name }, open the members of this group, choose { $me }, and compare. Every digit has to be the same; there is no hurry.
history-title = Membership history
history-loading = Reading the history…
history-empty = Nothing has happened yet.
history-about = As seen by this device. It doesn’t know what happened before it joined.
history-added = { $whom ->
    [me] { $actor ->
        [none] This device was added
       *[other] { $by } added this device
    }
   *[other] { $actor ->
        [me] This device added { $who }
        [none] { $who } was added
       *[other] { $by } added { $who }
    }
}
history-removed = { $whom ->
    [me] { $actor ->
        [none] This device was removed
       *[other] { $by } removed this device
    }
   *[other] { $actor ->
        [me] This device removed { $who }
        [none] { $who } was removed
       *[other] { $by } removed { $who }
    }
}
history-left = { $whom ->
    [me] This device left
   *[other] { $who } left
}
history-created = { $actor ->
    [me] This device started the group
    [none] The group was started
   *[other] { $by } started the group
}
history-joined = { $actor ->
    [none] This device joined
   *[other] This device joined; { $by } let it in
}
history-renamed = { $whom ->
    [me] This device has a new name: { $who }
   *[other] A device is now called { $who }
}
history-destroyed = { $actor ->
    [me] This device destroyed the group
    [none] The group was destroyed
   *[other] { $by } destroyed the group
}
remove-title = Remove { $name } from { $group }?
remove-does-shut = { $name } gets no new messages from this group, and nothing it writes is accepted any more.
remove-does-told = It is told that it was removed, and the others are told too.
remove-not-erase = { $name } keeps the messages it already has. Nothing is deleted there.
remove-not-read = It may still fetch messages already waiting for it on the relay.
remove-not-final = { $name } can come back with a new pairing code.
leave-group = Leave the group
leave-title = Leave “{ $group }”?
leave-recent = { $name } joined only minutes ago. If you leave now and another device is let in elsewhere at the same time, those two may never learn about each other. It’s best to wait until the others have been online.
leave-recent-me = This device joined only minutes ago. If it leaves now and another device is let in elsewhere at the same time, some devices may never learn about each other. It’s best to wait until the others have been online.
leave-recent-anyway = I want to leave now anyway
leave-does-told = The other devices are told and take this one off their lists.
leave-does-quiet = Nothing more arrives here, and nothing can be written.
leave-does-waiting = Messages still waiting won’t go out.
leave-does-alone = The group ends, as no other device is in it.
leave-not-history = You can still read the messages on this device until you delete them.
leave-not-others = The group goes on without this device, and nothing is deleted elsewhere.
destroy-group = Destroy the group
destroy-title = Destroy “{ $group }” for everybody?
destroy-does-end = { $count ->
    [one] The group ends on the one device in it.
   *[other] The group ends on all { $count } devices, as soon as each has been online.
}
destroy-does-keys = Its keys and its list of members are deleted on each of them.
destroy-does-waiting = Messages still waiting won’t go out.
destroy-not-history = Each device can still read its messages.
destroy-not-offline = A device that never comes online again won’t find out.
destroy-not-back = This can’t be undone. To carry on, start a new group and pair the devices again.
destroy-understood = I understand that this ends the group for everybody
forget-group = Stop waiting and end it here
forget-title = Stop waiting for the relay of “{ $group }”?
forget-does-end = The group ends here at once, without waiting for its relay.
forget-does-unheard = Devices that haven’t been told yet keep listing this one.
forget-does-undestroyed = Devices that haven’t been told yet carry on with the group.
erase-group = Delete what is left here
erase-new = Delete this group
erase-does-phones = Your phones no longer show it.
erase-not-backup = Backups that contain it stay as they are.
erase-title = Delete “{ $group }” on this device?
erase-does-messages = All its messages on this device are deleted, and they can’t be brought back.
erase-does-list = The group is removed from your list.
erase-not-others = Nothing changes on other devices.

## The relay

relay-title = Relay
relay-of-group = Relay of this group
relay-path-others = { $count ->
    [0] nobody else yet
    [one] one other device
   *[other] { $count } other devices
}
relay-address = Address
relay-run = Run a relay on this computer
relay-line-off = Relay here: off
relay-line-starting = Relay here: starting…
relay-line-on = { $count ->
    [0] Relay here: on
   *[other] Relay here: on, { $count } waiting
}
relay-line-failed = Relay here: not running
relay-off-about = A relay keeps messages until the other devices fetch them. It can’t read them. While it is off, groups that use it wait.
relay-on-about = Devices can reach it while this computer is on and they share its network. Any firewall must allow ports { $receive } and { $push }.
relay-waiting = Waiting on it
relay-waiting-count = { $count ->
    [0] nothing
    [one] one message
   *[other] { $count } messages
}
relay-bytes = Space used
relay-waiting-for = Waiting for
relay-waiting-devices = { $count ->
    [one] one device
   *[other] { $count } devices
}
relay-devices = Devices connected
relay-port-receive = Port for receiving
relay-port-push = Port for sending
relay-addresses = Reached at
relay-no-address = This computer isn’t on a network right now.
relay-first-expiry = Next expiry
relay-change = Change the relay
relay-change-do = Use this relay
relay-changed = The group uses another relay now.
relay-change-others = The other devices in this group have to switch to the same relay themselves: share its address with them. Until they do, nothing passes between you.
relay-change-kept = Messages waiting here go out through the new relay. Those already on the old one stay there until they are fetched or expire.
relay-share = Share its address
relay-share-title = The relay’s address
relay-share-about = This is only the relay’s address. Whoever has it can use the relay, but can’t join the group or read anything.
relay-copy = Copy the address
relay-ports-edit = Change the ports
relay-ports-about = The relay restarts with the new ports and keeps them. Devices that know the old ones need the new address.
relay-ports-invalid = The two ports must be different numbers from 1 to 65535.

# Relays on the local network
network-title = Relays on this network
network-looking = Looking for relays on this network…
network-quiet = No relays found on this network. Guest networks often hide devices from each other; you can still use an address or a code.
network-blocked = Sealpost can’t look for relays: this computer isn’t on a network, or looking is switched off under “This network”. You can still use an address or a code.
network-about = Relays choose their own names. Check the key with the person who runs the relay.
network-card = This network
network-announce = Announce the relay on this network
network-announce-about = While it runs, everybody on the network can see that it is here, under this device’s name. Devices that use it find it again when this computer gets another address.
network-announced = It is announced on this network.
network-find = Look for relays on this network
network-find-about = If a relay doesn’t answer, Sealpost tries the address it announces and verifies its key there.
relay-found-at = Found at
relay-found-again = The relay had moved and was found again at { $host }.

firewall-title = If other devices can’t reach it
firewall-about = Any firewall must allow TCP ports { $receive } and { $push } from the local network. These commands open them to other networks too:
firewall-mac = On a Mac, allow incoming connections for Sealpost in the settings, under Network, Firewall. Also check that the devices are on the same network, that no VPN is in between, and that the Wi-Fi doesn’t keep its devices apart (guest networks often do).
test-relay = Test
test-running-all = Testing…
test-step-clock = Compare clocks
test-step-look-up = Look up its name
test-step-connect = Reach its port for receiving
test-step-push-port = Reach its port for sending
test-step-protocol = Check its version
test-step-key = Check its key
test-step-push = Hand over a message
test-step-receive = Get it back
test-step-own = Reach this device itself
test-step-web = Reach its phone port
test-waiting = not yet
test-running = running…
test-ok = fine
test-failed = failed
test-skipped = not tested
test-took = { $result }, { $ms } ms
test-all-well = All is well with this relay.
test-failed-at = The test stopped at “{ $step }”.
clock-apart-days = { $count ->
    [one] 1 day
   *[other] { $count } days
}
clock-apart-hours = { $count ->
    [one] 1 hour
   *[other] { $count } hours
}
clock-apart-minutes = { $count ->
    [one] 1 minute
   *[other] { $count } minutes
}
cause-copy = Copy this command
cause-here = On this computer
cause-at-relay = On the relay’s computer, { $system ->
    [linux] Linux
    [windows] Windows
    [macos] macOS
   *[other] another system
}
cause-no-network = This computer has no route to the relay
    .action = Switch Wi-Fi on, or plug the cable in.
cause-name-unknown = The relay’s name wasn’t found
    .action = Check the name in the address, and this computer’s connection.
cause-relay-off = The relay’s computer answers, but no relay is running
    .action = Start the relay there. If it is running, check the port in its address, and whether a firewall there blocks it.
cause-wrong-port = { $door ->
    [push] The port for sending is wrong
    [web] The port for phones isn’t the relay’s
   *[receive] The port for receiving is wrong
}
    .action = Compare both ports with the address that the relay shows.
cause-other-program = { $program ->
    [http] A web server answers there, not a relay
    [tls] A program that speaks TLS answers there, not a relay
    [ssh] A secure shell answers there, not a relay
    [silent] Something there accepts the connection but doesn’t answer
    [closes] Something there accepts the connection, then closes it: another program, or a relay at its connection limit
   *[other] Another program answers there, not a relay
}
    .action = Check the name and the port in the address. If they are right, stop the other program or give the relay another port.
cause-firewall = { $door ->
    [push] A firewall blocks the relay’s port for sending
    [web] A firewall blocks the relay’s port for phones
   *[receive] A firewall blocks the relay’s port for receiving
}
    .action = Open the relay’s ports on its computer.
cause-firewall-here = This computer blocks Sealpost’s connections
    .action = Allow outgoing connections for Sealpost in this computer’s firewall.
cause-client-isolation = The relay’s computer can’t be reached on this network
    .action = It is off or asleep, or the network keeps its devices apart, as guest networks do. Wake it, or use another network on both, or switch “client isolation” off in the router.
cause-no-answer-near = The relay’s computer is on this network but doesn’t answer
    .action = It is off or asleep, its firewall drops connections, or the network keeps its devices apart. Wake it, open the relay’s ports on it, and avoid guest networks.
cause-vpn = A VPN diverts traffic meant for the relay
    .action = Switch the VPN off, or allow the local network in its settings.
cause-behind-vpn = The relay’s computer doesn’t answer through the VPN
    .action = It is off, or isn’t on the network behind the VPN. Make sure that it is on; if it is near you, switch the VPN off.
cause-no-answer = The relay’s computer doesn’t answer
    .action = It is off or on another network, or its router blocks the relay’s ports.
cause-key-changed = Another relay answers there; nothing was given to it
    .action = Ask whoever runs the relay for its current address.
cause-clock-off = { $of ->
    [here] This computer’s clock is { $span } { $side ->
        [behind] behind
       *[ahead] ahead
    }
   *[either] This computer’s clock is { $span } { $side ->
        [behind] behind the relay’s
       *[ahead] ahead of the relay’s
    }
}
    .action = Correct whichever clock is wrong and switch on automatic time. Messages that seem older than 60 days are not accepted.
cause-version = The relay uses a different version
    .action = Update whichever is older: Sealpost here, or the relay.
cause-relay-full = The relay is full
    .action = Whoever runs it has to make room. What you write waits here until then.
cause-relay-busy = The relay is busy right now
    .action = Wait a minute; Sealpost keeps trying.
cause-relay-fault = The relay took a message and didn’t deliver it
    .action = Test again. If this continues, whoever runs the relay can see why in its log.
cause-cut-off = The connection was cut along the way
    .action = Test again. If this continues, something in between is cutting connections.
cause-web-door-off = The relay’s port for phones isn’t open
    .action = Start the relay with its port for phones. Messages are not affected.
cause-certificate = The relay’s certificate for phones isn’t trusted
    .action = Whoever runs the relay has to renew it. Check this computer’s clock, too.
relay-test-failed = This step did not succeed
    .action = Check the address, and try again in a moment.
relay-test-name-not-found = This name wasn’t found
    .action = Check the name in the address, and this computer’s connection.
relay-test-refused = Nothing is listening there
    .action = Start the relay, or check the port in its address.
relay-test-no-answer = There was no answer
    .action = It is off, on another network, or a firewall is in the way.
relay-test-something-else = What answers there is not a relay
    .action = Check the port; another program is listening there.
relay-test-wrong-key = Another relay answers there; nothing was given to it
    .action = Ask whoever runs the relay for its current address.
relay-test-unavailable = The relay is unavailable right now
    .action = Whoever runs it can see why, often a full disk.
relay-test-lost = The connection was lost
    .action = Try again; if this continues, something in between is cutting connections.
relay-test-relay-version-unsupported = The relay uses a different version
    .action = Update whichever is older: Sealpost here, or the relay.
relay-test-refused-too-large = The relay only accepts smaller messages
    .action = Its owner has set the limit lower than usual; long messages will fail there.
relay-test-refused-malformed = The relay could not read what it was given
    .action = Update Sealpost and the relay.
relay-test-refused-inbox-full = The relay has no room left for this test
    .action = Try again later.
relay-test-refused-rate-limited = The relay is limiting requests
    .action = Try again in a minute.
relay-test-refused-unavailable = The relay can’t take anything right now
    .action = Whoever runs it can see why, often a full disk.
relay-test-refused-internal-error = The relay had an internal error
    .action = Whoever runs it can see why in its log.
relay-test-not-delivered = The relay took a message and didn’t deliver it
    .action = Check that both of its ports lead to the same relay.
relay-test-clock-off = The clocks differ
    .action = Check the clocks of both computers.
relay-test-certificate = The certificate is not trusted
    .action = Whoever runs the relay has to renew it.

## Phones

phones-title = Phones
phones-open-count = Phones, { $count ->
    [one] 1 needs a look
   *[other] { $count } need a look
}
phones-list = Paired phones
phones-none = No phone yet
phones-none-about = A phone needs no app: it scans a code with its camera and opens a page that this computer serves. There you read and write in the groups that you choose, while the phone and this computer are on the same network.
phone-pair = Pair a phone
phone-pair-again = Pair it again
phones-relay-off = Phones connect through the relay on this computer, and it is off.
phones-relay-failed = Phones connect through the relay on this computer, and it can’t run.
phones-start-relay = Switch the relay on
phones-no-network = This computer isn’t on a network where a phone can reach it. Connect both to the same Wi-Fi.
phones-on = Let phones connect
phones-on-about = While the relay runs, phones on this network reach this computer on port { $port }. Any firewall must allow that port.
phones-off-about = Off: phones can’t reach this computer. What you write on them waits there.
phones-anew = Start over with phones
phones-anew-title = Start over with phones?
phones-anew-does-pair = All phones are unpaired. Each can be paired again at once.
phones-anew-does-drop = What was written on a phone and hasn’t reached its group yet is not passed on.
phones-anew-not-groups = Your groups and their messages stay as they are.
phones-new-port = Use another port
phones-new-port-title = Use another port for phones?
phones-new-port-does-move = Phones reach this computer on another port from now on.
phones-new-port-does-pair = Every phone has to be paired again: its browser treats a new port as a new, empty page.
phones-new-port-not-groups = Your groups and the relay’s own ports stay as they are.

phone-unnamed = A phone
phone-pairing-title = Scan this with the phone’s camera
phone-network = Only pair on a network you trust.
phone-network-about = The phone loads its page unencrypted (http): anyone who can alter this network’s traffic at that moment could swap the page and read your messages. Someone who only listens in can’t read them.
phone-how-network = Connect the phone to the same network as this computer.
phone-how-scan = Point its camera at the code and open the address that it shows.
phone-how-compare = Then compare six digits on both screens.
phone-code-secret = Whoever has this code can ask to pair as your phone. It is good for one phone and five minutes.
phone-copy = Copy the address
phone-code-used = This code has been used
phone-contacted = A phone has used the code. The digits will appear in a moment…
phone-compare-title = Are the digits the same?
phone-compare = { $name } has to show the same six digits as this screen.
phone-compare-why = If they differ, or if none of your phones shows any, somebody else has used the code.
phone-digits-spoken = Compare the digits with those on { $name }: { $digits }
phone-same = They are the same
phone-different = They differ
phone-finishing-title = Pairing { $name }
phone-finishing = Waiting for the phone…
phone-finishing-about = Keep its page open. You may need to confirm the digits there too.

phone-closed-paired = The phone is paired
    .about = It sees the groups that you chose.
phone-closed-expired = The code expired after five minutes
    .about = No phone was paired. Pair again when you have the phone at hand.
phone-closed-cancelled = The code is closed
    .about = No phone was paired with it.
phone-closed-declined = The phone was turned away
    .about = The digits differed, so it wasn’t let in. If it was your phone, pair it again. If the digits differ again, somebody on this network is interfering: use another network.
phone-closed-two-devices = Two devices used this code
    .about = Neither was let in. Show the next code to your phone only.
phone-closed-mismatch = The phone’s data didn’t check out
    .about = It wasn’t let in. Pair again; if it happens again, somebody on this network may be interfering.
phone-closed-failed = The pairing couldn’t be saved
    .about = No phone was paired. Check the relay on this computer, then pair again.
phone-closed-phone-gave-up = The pairing ended on the phone
    .about = No phone was paired. Pair again when you like.
phone-closed-door-closed = Phones can’t connect any more
    .about = The relay or “Let phones connect” was switched off, so the code no longer works.
phone-closed-address-changed = This computer’s address has changed
    .about = The code has the old address, so it no longer works. Pair again for a new one.

phone-contact = last heard from { $ago }
phone-contact-none = not heard from yet
phone-waiting = { $count ->
    [one] 1 item waiting for it
   *[other] { $count } items waiting for it
}
phone-unconfirmed = The relay lost its data for this phone, and nothing has come from the phone since { $date }. It may have been unpaired there. Open its page; if it asks to be paired, pair it again.
phone-never-came = The pairing was cut short on this computer, and nothing has come from the phone. If nothing comes in ten minutes, this entry disappears. If the phone’s page asks to be paired, pair it again.
phone-lost = The relay no longer stores anything for this phone. Pair it again, or unpair it.
phone-unpaired-there = It was unpaired on the phone.
phone-broken = The link to this phone has ended because its data didn’t check out. Pair it again.
phone-address-gone = It was paired at { $address }, which is no longer this computer’s address. The phone’s browser treats a new address as a new, empty page: pair the phone again, or give this computer its old address back.
phone-behind = There is a backlog from this phone
    .why = Sealpost won’t fetch more until it has caught up. The rest waits on the relay; nothing is lost.
    .action = Leave Sealpost open. If this continues, restart it.
phone-full = It hasn’t fetched anything in a long time
    .why = Its space on the relay is full, so anything new waits here. Nothing is lost.
    .action = Open the page on the phone. Anything waiting then goes out automatically.
phone-misbehaves = The relay’s answers make no sense
    .why = It is faulty, or something else answers in its place. Anything new waits here.
    .action = Switch the relay off and on again.
phone-misconfigured = The relay doesn’t recognise the address this app uses
    .why = It only accepts requests for its configured names. Anything new waits here.
    .action = Switch “Let phones connect” off and on again. If that doesn’t help, restart Sealpost.
phone-newer = The page on the phone is newer than this app
    .why = Some of what it wrote is in a format this app doesn’t know, and was left out.
    .action = Update Sealpost, then write anything missing again on the phone.
phone-refused = The relay refuses this app’s requests for this phone
    .why = The two have different versions, or one of them is faulty. Anything new waits here.
    .action = Switch the relay off and on again. If that doesn’t help, pair the phone again.
phone-storage = This computer can’t save data for this phone
    .why = Its disk is full or can’t be written to. What the phone wrote waits on the relay; nothing is lost.
    .action = Free some space on this computer.
phone-wrong-token = Something else has this phone’s box on the relay
    .why = The relay says that the box belongs to somebody else. That doesn’t happen by chance: its data was changed, or isn’t its own. Nothing gets through in either direction.
    .action = Pair the phone again on a network you trust.
phone-passed-over = { $count ->
    [one] Something that came over this link couldn’t be read and was left out
   *[other] { $count } items that came over this link couldn’t be read and were left out
}
    .why = Most recently on { $date }. The data was damaged on the way or didn’t come from the phone; anyone who can alter the relay’s data can cause this. Anything readable still arrives.
    .action = If something that you wrote on the phone is missing here, write it again. If this continues, pair the phone again on a network you trust.
phone-understood = Understood
phone-rename = Rename { $name }
phone-name = Phone name
phone-name-hint = Everybody in a group sees it beside what you write on this phone.
phone-sees = { $count ->
    [0] It sees no groups
    [one] It sees one group
   *[other] It sees { $count } groups
}
phone-sees-title = What { $name } sees
phone-sees-newcomer = What the phone will see
phone-sees-later = Future groups too
phone-sees-about = If you untick a group, the phone forgets it the next time it connects.
phone-sees-before = The phone shows it once this computer has joined.
phone-sees-no-groups = There is no group yet.
phone-unpair = Unpair
phone-dismiss = Take it off the list
phone-unpair-title = Unpair { $name }?
phone-unpair-does-key = Its key on this computer is deleted, along with its box on the relay and everything in it.
phone-unpair-does-page = Its page forgets the groups as soon as it is open and reaches this computer.
phone-unpair-does-waiting = Anything written on it that hasn’t arrived here is lost.
phone-unpair-not-messages = The messages in your groups stay, including those written on it.
phone-unpair-not-seen = What was seen on it can’t be taken back. Until its page reaches this computer again, it still shows what it had.
phone-unpaired-spoken = { $name } is unpaired

## Keychain and passphrase

locked-title = Sealpost is locked
locked-about = Your groups stay closed until you unlock it. Meanwhile, messages for this device wait on the relay.
locked-unlock = Unlock
keychain-missing = There is no keychain on this computer
    .why = Sealpost keeps its keys in the system keychain, and none answers here.
    .action = Start the keychain service (GNOME Keyring or KWallet, for example) and try again.
keychain-locked = The keychain is locked
    .why = Sealpost’s keys are in it, and it didn’t open.
    .action = Unlock it with its password, usually the one you log in with, and try again.
keychain-dismissed = The keychain’s password prompt was closed
    .why = Without the keychain, Sealpost can’t get at its keys.
    .action = Try again and enter the password.
keychain-damaged = This profile’s keys are missing or damaged in the keychain
    .why = The profile is there, but its item in the keychain is gone or can’t be read.
    .action = If the keychain was restored or replaced, bring the old one back and try again. Sealpost doesn’t start over with new keys on its own. If the keys are gone for good, quit Sealpost, rename the profile folder and start it again: then you can restore a backup or start afresh.
keychain-other-profile = The keys in the keychain belong to another profile
    .why = The data here and the item in the keychain don’t match, as can happen after copying a profile folder.
    .action = Restore the matching profile folder or keychain, and try again.
keychain-trying = Asking the keychain…
keychain-still = Tried again at { $time }: still the same.
keychain-use-passphrase = Use a passphrase instead
keychain-data-safe = Your groups and messages are untouched, and stay closed until the keys are back.
passphrase-title = Unlock Sealpost
passphrase-about = This profile’s keys are in a file protected by your passphrase.
passphrase-lost = Passphrase forgotten, or the file damaged?
passphrase-lost-about = This profile opens only with its passphrase and its key file. If one is lost, quit Sealpost, rename the profile folder and start Sealpost again: then you can restore a backup or start afresh.
passphrase-label = Passphrase
passphrase-again = The same passphrase again
passphrase-show = Show what I type
passphrase-differs = The two don’t match yet.
passphrase-strength-short = Still too short.
passphrase-strength-weak = Easily guessed. Several unrelated words are better.
passphrase-strength-fair = Fair. One more word makes it good.
passphrase-strength-good = Good.
passphrase-unlock = Unlock
passphrase-choose = Use this passphrase
passphrase-choose-title = Keep the keys in a protected file
passphrase-choose-about = You will type this passphrase each time Sealpost starts. Nobody can recover it for you: if you forget it, everything stored here stays locked.
passphrase-busy = One moment…
passphrase-current = The current passphrase
passphrase-new = The new passphrase
passphrase-change = Change the passphrase
passphrase-changed = The new passphrase now protects the keys.
passphrase-remove = Back to the keychain
passphrase-remove-about = The keys move to the system keychain, and the protected file is deleted. You won’t be asked for the passphrase again.
passphrase-removed = The keys are in the keychain now.

## Search

search-title = Search
search-label = Words, names, parts of words
search-begin = What are you looking for?
search-about = Searches the messages of all groups on this device, and the names of groups. Nothing leaves this computer.
search-busy = Searching…
search-nothing = Nothing found for “{ $text }”
search-nothing-about = Try fewer letters. Messages from before this device joined a group are not here.
search-found = { $count ->
    [one] One message found
   *[other] { $count } messages found
}

## The list of delivery issues

issues-title = Delivery issues
issues-open-count = { $count ->
    [one] Delivery issues: one
   *[other] Delivery issues: { $count }
}
issues-count = { $count ->
    [one] one delivery issue
   *[other] { $count } delivery issues
}
issues-in-group = { $count ->
    [one] There is a delivery issue in this group.
   *[other] There are { $count } delivery issues in this group.
}
issues-look = See them
issues-loading = Reading the list…
issues-none = No delivery issues
issues-none-about = As far as this device knows, nothing went wrong on the way. If something does, it is listed here with the reason.
issues-about = Everything that went wrong on the way, newest first. An entry stays until you dismiss it.
issues-label = { $what }, in { $group }
issues-dismiss = Dismiss
issues-dismissed = Dismissed.
issues-version = Which version is this?
issues-show = Show the message

## Settings

settings-title = Settings
settings-notifications = Notifications
notify-label = When a message arrives, a notification says
notify-nothing = Only that there is something new
    .about = No sender and no text.
notify-who = Who wrote
    .about = The name and the group, not the text.
notify-text = Who wrote and what
    .about = Whoever sees this screen can read it, and some systems keep it.
mute-hour = Mute for an hour
mute-tomorrow = Mute until tomorrow
muted-until = Muted until { $when }
unmute = Unmute
settings-start = Start
start-at-login = Start when I log in
start-hidden = Start without a window
start-hidden-tray = It then waits in the tray.
start-hidden-no-tray = This desktop has no tray for Sealpost’s icon, so Sealpost starts minimised instead.
start-relay = Start the relay with Sealpost
settings-look = Look and language
theme-label = Colours
theme-light = Light
theme-dark = Dark
zoom-label = Size of text and controls
zoom-percent = { $percent }%
language-label = Language
settings-keys = Keys and lock
keys-in-keychain = This profile’s keys are in the system keychain.
keys-in-passphrase = This profile’s keys are in a file protected by your passphrase.
keys-in-file = This profile’s keys are in a file with no passphrase. Only your user account on this computer can read it.
lock-label = Lock Sealpost
lock-never = Only manually
lock-with-system = When the screen is locked
lock-after = { $count ->
    [one] After one idle minute
   *[other] After { $count } idle minutes
}
lock-about = Unlocking needs the passphrase. While Sealpost is locked, messages wait on the relay.
lock-about-keychain = The keys are in the keychain, so whoever can open the keychain can unlock Sealpost too. While Sealpost is locked, messages wait on the relay.
lock-now = Lock now
settings-data = Data
data-directory = Profile folder
data-profile = Profile name: { $profile }
backup-about = A backup holds all groups and messages of this profile, sealed with its own passphrase.
backup-make = Back up…
backup-title = Make a backup
backup-holds = It holds the groups, their messages and your settings. It holds no keys, so nobody can use it to pose as you.
backup-passphrase = Choose a passphrase for this backup. Without it, nobody can open the backup, not even you.
backup-choose-place = Choose where to save it…
backup-working = Writing the backup…
backup-done = The backup is saved.
backup-done-where = Saved to
backup-groups = { $count ->
    [one] one group
   *[other] { $count } groups
}
backup-messages = { $count ->
    [one] one message
   *[other] { $count } messages
}
backup-counts = { $groups }, { $messages }
backup-left-out = { $count ->
    [one] One group can’t be opened and is not in it.
   *[other] { $count } groups can’t be opened and are not in it.
}
backup-cancelled = No backup was written.
export = Export what is readable…
export-title = Export what is readable
export-does = All readable messages are saved in one text file, including those from groups that can’t be opened any more.
export-clear = The text is not sealed: whoever has the file can read it.
export-working = Exporting messages…
export-done = Messages exported.
export-damaged = { $count ->
    [one] One group is damaged: some or all of it can’t be read any more.
   *[other] { $count } groups are damaged: some or all of their data can’t be read any more.
}
export-cancelled = No messages were exported.
data-progress = { $done } of { $total } messages
restore = Restore a backup…
restore-title = Restore a backup
restore-first = Do you have a backup?
restore-does = The backup’s groups and messages are added alongside your current ones. Nothing already here changes.
restore-keys = Restored groups can only be read, because a restored device has new keys. To write and receive again, join each group with a new pairing code.
restore-choose = Choose the backup…
restore-choose-other = Choose another file…
restore-chosen = The backup
restore-go = Restore
restore-working = Restoring the messages…
restore-done = Restored: { $groups }, { $messages }.
restore-cancelled = Nothing was restored.
settings-help = Help
bundle-title = Support bundle
bundle-about = This is everything that would be saved for whoever is helping you. It holds no messages, names, keys or addresses.
bundle-making = Collecting…
bundle-save = Save it
bundle-saved = Saved

## Shortcuts

shortcuts-title = Keyboard shortcuts
shortcut-search = Find messages
shortcut-group-before = Group above
shortcut-group-after = Group below
shortcut-group-add = Add a group
shortcut-members = Members of the group
shortcut-relay = Relay
shortcut-issues = Delivery issues
shortcut-phones = Phones
shortcut-settings = Settings
shortcut-lock = Lock
shortcut-zoom-in = Make everything larger
shortcut-zoom-out = Make everything smaller
shortcut-zoom-usual = Back to the usual size
shortcut-sheet = This sheet
shortcut-send = Send the message
shortcut-break = New line in the message
shortcut-close = Close the frontmost panel
shortcut-next = Next control

## About

about-title = About Sealpost
about-what = Sealpost carries messages between your own devices and small groups.
travel-label = How a message travels
travel-seal = Sealed where it is written
    .about = Only the devices in its group can open it.
travel-wait = Kept by the relay
    .about = It sees neither text nor names, and waits for devices that are off.
travel-open = Opened where it arrives
    .about = Each device in the group fetches its own copy.
about-states = Sealpost says only what it knows about a message: waiting, sending, on relay, or failed and why.
about-licence = Free software, under the MIT or the Apache 2.0 licence.
version-app = Sealpost
version-transport = Transport
version-end-to-end = End-to-End

## Tray

tray-show = Show Sealpost
tray-relay = Relay on this computer
tray-pair = Pair a device…
tray-issues =
    { $count ->
        [0] Delivery issues
       *[other] Delivery issues ({ $count })
    }
tray-mute = Mute notifications
tray-ended = Sealpost has quit
    .about = This desktop doesn’t show tray icons, so closing the window quits Sealpost. Messages wait on the relay until you start Sealpost again.
already-running = Sealpost is already running, but does not answer
    .about = The running copy is stuck. Stop it, for example by logging out, and start Sealpost again.
page-lost = The window can’t be shown
    .about = The process that draws it has stopped several times. Messages keep arriving. Quit Sealpost from the tray and start it again; restart the computer if this happens again.
tray-quit = Quit
tray-hidden = Sealpost is still in the tray
    .about = Messages keep arriving. To stop Sealpost, choose “Quit” there.
tray-status-ready = Connected
tray-status-waiting = No connection; messages wait
tray-status-closed = Not opened yet
tray-status-no-group = No group yet
tray-status-partly = { $connected } of { $groups } groups connected

## Errors: groups and pairing

error-internal = Something went wrong inside Sealpost
    .why = This is the program’s fault, not yours.
    .action = Try again. If this continues, quit and start Sealpost again.
error-closed = Sealpost is closing
    .why = It is finishing up and can’t start anything new.
    .action = Start it again.
error-already-in-group = This device is already in this group
    .why = It has joined, or has asked to join.
    .action = Look for the group in your list.
error-group-full = The group is full
    .why = A group holds at most { $max } devices.
    .action = Remove a device that is no longer used, then try again.
error-group-worn-out = The group can’t accept any more devices
    .why = It has removed { $max } devices and remembers each of them for good.
    .action = Make a new group and pair the devices there.
error-removed-before = This device was removed from the group before
    .why = The group never takes the keys of a removed device back.
    .action = On that device, cancel the join and ask again with a new code, which gives it new keys.
error-keys-mismatch = This device can’t be let in with these keys
    .why = One of them belongs to a member of the group.
    .action = On that device, cancel the join and ask again with a new code, which gives it new keys.
error-not-listed = The group doesn’t list this device at the moment
    .why = Devices made changes at the same time, and the changes haven’t been merged yet.
    .action = Wait until the other devices have been online, then try again.
error-manifest-awaited = A group update hasn’t arrived yet
    .why = This change depends on one from another device that is still on its way.
    .action = Wait a moment and try again. If you wanted to leave, Sealpost will do that automatically.
error-versions-exhausted = The members of this group can’t change any more
    .why = Its member list has reached the limit on changes.
    .action = Make a new group and pair the devices there.
error-group-unknown = This group isn’t here any more
    .why = It has since been left or removed.
    .action = Choose another group in the list.
error-not-member = This device isn’t in the group
    .why = It has left, was removed, or hasn’t been accepted yet.
    .action = To get in, ask for a pairing code.
error-pairing-closed = This pairing code is closed
    .why = It expired after ten minutes, it was used, or you left its page.
    .action = Get a new code.
error-request-unknown = The device that asked is no longer waiting
    .why = It has cancelled, or was answered already.
    .action = Give it a new code.
error-name-empty = This device has no name yet
    .why = The other devices in a group need something to call it.
    .action = Type a name.
error-backup-too-many-groups = There are more groups than a backup holds
    .why = It holds up to { $max } groups.
    .action = Delete restored groups that you don’t need. Nothing was written.
error-backup-would-replace = A file with this name already exists
    .why = Some groups can’t be opened and would be missing from this backup, so it won’t replace that file.
    .action = Choose another name. Nothing was written.
error-clipboard-unavailable = The text could not be copied
    .why = The system’s clipboard didn’t take it.
    .action = Select the text and copy it yourself.

## Errors: the code that was entered

error-invitation-invalid = This is not a pairing code
    .why = It can’t be read as one.
    .action = Copy the whole link again, from trueseal:// to its end.
error-invitation-invalid-length = This is too long for a pairing code
    .why = A code has a few hundred characters; more than that was pasted.
    .action = Copy only the link, from trueseal:// to its end.
error-invitation-invalid-empty = There is no code yet
    .why = What you pasted is blank.
    .action = Copy the link on the other device and paste it here.
error-invitation-invalid-scheme = This is not a pairing link
    .why = A pairing link begins with trueseal://, and this one begins with something else.
    .action = Copy the link that the other device shows under its code.
error-invitation-invalid-key = The relay’s key in this link is damaged
    .why = The part between trueseal:// and @ is incomplete or was changed.
    .action = Copy the whole link again; don’t type it.
error-invitation-invalid-host = The relay’s address in this link is damaged
    .why = The part after @ is not the name or IP address of a computer.
    .action = Copy the whole link again.
error-invitation-invalid-port = A port in this link is damaged
    .why = A port is a number from 1 to 65535.
    .action = Copy the whole link again.
error-invitation-invalid-query = Something was added to this link
    .why = Another app has put its own parameters into it, or has cut some off.
    .action = Send the link another way, for example as plain text, or use the picture.
error-invitation-invalid-token = The last part of this link is damaged
    .why = The part after # is incomplete or was changed, even if only by one letter.
    .action = Copy the whole link again, to its very end.
error-invitation-invalid-wrapped = This link is broken over several lines
    .why = An email program has inserted extra characters.
    .action = Remove everything that doesn’t belong to the link, or use the picture.
error-invitation-is-own = This code came from this device
    .why = A code lets another device in; it doesn’t work on the device that made it.
    .action = Use it on the other device, or enter the code that the other device shows.
error-image-holds-no-code = There is no pairing code in this picture
    .why = Nothing in it could be read as one; it may be blurred, cut off or too small.
    .action = Take a picture of the whole code with its white border, or paste the link.
error-image-unreadable = This picture can’t be opened
    .why = It is neither a PNG nor a JPEG file, or is damaged.
    .action = Save it as PNG or JPEG, or paste the link.

## Errors: the relay

error-relay-address-invalid = This is not a relay address
    .why = It can’t be read as one.
    .action = Copy it again from whoever runs the relay; it begins with trueseal://.
error-relay-address-invalid-length = This is too long for a relay address
    .why = An address has a few hundred characters; more than that was pasted.
    .action = Copy only the address, from trueseal:// to its end.
error-relay-address-invalid-wrapped = This relay address contains stray characters
    .why = It was broken over several lines, or something was put between its parts.
    .action = Remove what doesn’t belong, or copy the address again as plain text.
error-relay-address-invalid-empty = There is no relay address yet
    .why = The field is empty.
    .action = Paste the address of the relay; it begins with trueseal://.
error-relay-address-invalid-scheme = This is not a relay address
    .why = A relay address begins with trueseal://, and this one begins with something else.
    .action = Copy it again from whoever runs the relay.
error-relay-address-invalid-key = The key in this relay address is damaged
    .why = The part between trueseal:// and @ is incomplete or was changed.
    .action = Copy the whole address again; don’t type it.
error-relay-address-invalid-host = The computer name in this relay address is damaged
    .why = The part after @ is not the name or IP address of a computer.
    .action = Copy the whole address again.
error-relay-address-invalid-port = A port in this relay address is damaged
    .why = A port is a number from 1 to 65535.
    .action = Copy the whole address again.
error-relay-address-invalid-query = Something was added to this relay address
    .why = Only “push=” and a port may follow the question mark.
    .action = Copy the address again as plain text.
error-relay-needed = This code has no relay address
    .why = It is the bare code without the address of a relay.
    .action = Type the relay’s address below it, or ask for the whole link.
error-code-invalid = This is not a code to read out
    .why = A code has a number and three words, as in 7-velvet-cottage-abbey.
    .action = Ask for the code again. It was not tried, and is still valid.
error-code-invalid-word = Word { $place } isn’t used in codes
    .why = { $near ->
        [none] No code word is similar to it.
       *[other] Did you mean “{ $near }”?
    }
    .action = Ask for the word again. The code was not tried, and is still valid.
error-code-invalid-word-count = This code isn’t complete
    .why = There are { $found } words after the number; there have to be three.
    .action = Type the rest. The code was not tried, and is still valid.
error-code-invalid-no-words = This code isn’t complete
    .why = There are no words after the number.
    .action = Type the three words. The code was not tried, and is still valid.
error-code-wrong = The two codes were not the same
    .why = Somebody typed it wrong, or guessed. A code is good for one try, so it is used up. Nothing was handed over.
    .action = Start again with a new code.
error-code-crowded = More than two devices used this code
    .why = One of them wasn’t meant to. The code is used up.
    .action = Start again with a new code, and tell it to one person only.
error-code-expired = This code is no longer valid
    .why = Nobody used it in time.
    .action = Start again with a new code.
error-code-silent = The other device has fallen silent
    .why = It used the code, then stopped answering. Maybe its program was closed. The code is used up.
    .action = Start again with a new code.
error-code-cancelled = This code was cancelled
    .why = You stopped it, or Sealpost was locked.
    .action = Start again with a new code.
error-code-refused-there = The other side can’t use what it was given
    .why = Its program said so. Nothing else was handed over.
    .action = Update whichever of the two programs is older, then start again with a new code.
error-code-unusable = What came with this code can’t be used
    .why = The other program is a different kind or version.
    .action = Update whichever of the two programs is older, then start again with a new code.
error-code-not-a-text = This is not a text
    .why = The other side offers a file, and Sealpost takes only texts. The other side was told.
    .action = Ask for a text, or use another program for files.
error-code-text-too-large = This text is too long to be handed over
    .why = The relay only accepts a text in one piece.
    .action = Send it in parts. Nothing was handed over.
error-code-door-closed = This code doesn’t work any more
    .why = It was for the relay on this computer, which is off or has changed its web port.
    .action = Switch the relay on and get a new code.
error-code-relay-refuses = The relay refuses this code
    .why = It is full, or doesn’t accept anything that large.
    .action = Try again later.
error-code-relay-refuses-unwelcome = This relay doesn’t accept codes
    .why = The relay itself reported this.
    .action = Use another way: the link, the picture, or another relay.
error-code-relay-invalid = This is not a relay name or address
    .why = It should look like 192.0.2.7, relay.example.org:7703 or https://relay.example.org.
    .action = Look at what the other device shows under its code, and type that.
error-code-relay-unreached = The relay can’t be reached
    .why = It doesn’t answer as it should. Sealpost keeps trying.
    .action = Check that its name or address is right.
error-code-relay-unreached-name-not-found = The relay can’t be reached
    .why = Its name wasn’t found on this network. Sealpost keeps trying.
    .action = Check the name, or type its address instead.
error-code-relay-unreached-refused = The relay can’t be reached
    .why = Nothing there is listening for codes. Sealpost keeps trying.
    .action = Check that the relay is on and that its address is right, including any port.
error-code-relay-unreached-no-answer = The relay can’t be reached
    .why = Nothing answers at this address. Sealpost keeps trying.
    .action = Check the address, and that both devices are on the same network or the relay is on the internet.
error-code-relay-unreached-certificate = The relay can’t be reached
    .why = Its certificate isn’t trusted here. Sealpost keeps trying.
    .action = Check its name, or ask whoever runs it.
error-code-relay-unreached-busy = The relay is busy right now
    .why = It has reached its connection limit, overall or for this network. Sealpost keeps trying.
    .action = Wait a minute. If this continues, ask whoever runs the relay.
error-code-relay-unreached-something-else = The relay can’t be reached
    .why = What answers there is not a relay that accepts codes. Sealpost keeps trying.
    .action = Check the name and the port. You need the relay’s web port.
error-phone-port-in-use = Another program is using port { NUMBER($port, useGrouping: 0) }
    .why = Your phones use this port to reach this computer.
    .action = Stop the other program and try again. With another port, every phone has to be paired again.
error-phone-pairing-over = This pairing is over
    .why = Its code was used up, its time ran out, or it was ended on the phone.
    .action = Pair the phone again.
error-phone-unknown = This phone isn’t paired any more
    .why = It was unpaired here or on the phone.
    .action = Pair it again if you want it back.
error-phones-lost = This computer’s phone data can’t be opened
    .why = Its file is damaged.
    .action = Start over and pair your phones again.
error-phones-lost-key-missing = This computer’s phone data can’t be opened
    .why = The key to its file isn’t in the keychain any more.
    .action = Bring the keychain item back and try again, or start over and pair your phones again.
error-phones-need-network = A phone can’t reach this computer
    .why = This computer has no known network address.
    .action = Connect it to the phone’s network, then try again.
error-phones-need-relay = The relay on this computer is off
    .why = Phones connect through it.
    .action = Switch it on, then pair the phone.
error-phones-too-many = There are { $max } phones already
    .why = That is the limit for the relay on this computer.
    .action = Unpair one that you don’t use any more.
error-phones-unusable = This computer’s phone data can’t be used
    .why = Its file can’t be read or written.
    .action = Make room on the disk, or make sure the file can be read, then try again.
error-phones-unusable-too-new = This computer’s phone data is newer than this app
    .why = A newer version of Sealpost wrote it.
    .action = Update Sealpost.
error-relay-port-in-use = Another program is using port { NUMBER($port, useGrouping: 0) }
    .why = The relay on this computer needs its ports for itself. Often it is another relay that was left running.
    .action = Stop the other program, then switch the relay on again.
error-relay-port-forbidden = The relay may not use port { NUMBER($port, useGrouping: 0) }
    .why = The system reserves this port.
    .action = Allow your user account to use it, then switch the relay on again.
error-relay-data-not-writable = The relay can’t write its data
    .why = Its directory belongs to somebody else, is read-only, or the disk is full.
    .action = Fix that, then switch the relay on again. What it held is still there.
error-relay-store-unusable = The relay can’t open its data
    .why = Its files are damaged, can’t be written, or are from a newer version.
    .action = Free some space or update Sealpost, then switch the relay on again. What it held was left as it is.

## Errors: messages

error-message-empty = There is nothing to send
    .why = The message is empty.
    .action = Write something.
error-message-too-large = This message is too long
    .why = It is { $size } bytes; the limit is { $max }.
    .action = Shorten it or split it in two. Nothing was cut off.

## Errors: data, keychain, passphrase

error-storage = The group’s data can’t be read or written
    .why = The disk may be full or read-only, or the file is damaged or opened with another key.
    .action = Free some space, then start Sealpost again. Nothing was deleted.
error-storage-full = The disk is full
    .why = The group’s data needs a little more room to be written.
    .action = Free some space, then try again. Nothing was deleted.
error-storage-damaged = One group’s data can’t be opened
    .why = The file is damaged, or needs different keys.
    .action = Restore it from a backup. Nothing was deleted.
error-storage-in-use = The group’s data is in use
    .why = Another program has it open.
    .action = Close the other program. Sealpost tries again every few seconds.
error-store-too-new = This data is from a newer Sealpost
    .why = Its format is too new for this version, which would damage it.
    .action = Update Sealpost. Nothing was changed.
error-store-too-new-named = This data is from a newer Sealpost
    .why = Its format is { $found }, and this version knows { $known }.
    .action = Update Sealpost. Nothing was changed.
error-profile-damaged = This profile’s settings are damaged
    .why = The profile’s own file can’t be understood.
    .action = Restore the file from a copy, or start with another profile and restore a backup there. Nothing was deleted.
error-profile-too-new = This profile is from a newer Sealpost
    .why = Its format is { $found }, and this version knows { $known }.
    .action = Update Sealpost. Nothing was changed.
error-profile-in-use = This profile is already open
    .why = Another Sealpost, in a window or on the command line, is working with it.
    .action = Use that one, or quit it and start again.
error-profile-name-invalid = This isn’t a valid profile name
    .why = A profile’s name has 1 to 64 letters, digits, - or _.
    .action = Start Sealpost with another name after --profile.
error-profile-not-writable = The data directory can’t be written
    .why = It belongs to somebody else, is read-only, or the disk is full.
    .action = Fix that, or choose another one with --data-dir. Nothing was changed.
error-keys-too-new = The keys are from a newer Sealpost
    .why = Their format is { $found }, and this version knows { $known }.
    .action = Update Sealpost. Nothing was changed.
error-key-file-unusable = The file with the keys can’t be used
    .why = It can’t be read or written, or is damaged.
    .action = Check the disk and who may read the data directory, then start Sealpost again.
error-key-file-unusable-exposed = Others on this computer can read the file with the keys
    .why = Nothing but its permissions protects it, and they let others in.
    .action = Let only its owner read it (mode 600), then start Sealpost again.
error-profile-not-writable-permission-denied = You can’t write to the data directory
    .why = It belongs to somebody else, or its permissions forbid it.
    .action = Fix its permissions, or choose another one with --data-dir. Nothing was changed.
error-profile-not-writable-read-only = The data directory is read-only
    .why = Its disk is mounted read-only.
    .action = Choose another one with --data-dir. Nothing was changed.
error-profile-not-writable-not-a-directory = There is no directory where the data should be
    .why = Part of that path is a file.
    .action = Move the file away, or choose another place with --data-dir. Nothing was changed.
error-profile-not-writable-full = The disk is full
    .why = There is no room left for the data of this profile.
    .action = Free some space, then start again. Nothing was changed.
error-keychain-unusable = The keychain can’t be used
    .why = Sealpost keeps its keys in it.
    .action = Unlock or start it, and try again.
error-passphrase-wrong = This passphrase doesn’t open the keys
    .why = It is not the one they were locked with.
    .action = Check capital letters and the keyboard layout, and try again.
error-passphrase-too-short = This passphrase is too short
    .why = It needs at least { $min } characters.
    .action = Make it longer; four or five words are good.

## Errors: files, settings, links

error-backup-damaged = This backup is damaged
    .why = Part of it has changed since it was saved.
    .action = Choose another copy of it. Nothing was changed.
error-backup-damaged-truncated = This backup is cut off
    .why = The end of the file is missing; perhaps it was not copied completely.
    .action = Copy it once more, or choose another one. Nothing was changed.
error-backup-damaged-reordered = This backup was changed
    .why = Its parts are not in their original order.
    .action = Choose another copy of it. Nothing was changed.
error-backup-damaged-appended = This backup was changed
    .why = There is extra data at the end.
    .action = Choose another copy of it. Nothing was changed.
error-backup-foreign = This file is not a backup
    .why = It was made by something else.
    .action = Choose another file. Nothing was changed.
error-backup-no-room = The disk is full
    .why = There is no room for all of it.
    .action = Free some space, or choose another place. Nothing was changed, and any earlier backup is still there.
error-backup-not-synced = The backup was written, but may not be safe yet
    .why = Its folder could not be synced to disk: if the power fails now, the file may be gone.
    .action = The file is complete. Look for it after the next start, or make another one on another disk.
error-backup-occupied = A file with this name already exists
    .why = That file is not a backup, and a backup can only replace another backup.
    .action = Choose another name. Nothing was written.
error-backup-passphrase-wrong = This passphrase doesn’t open the backup
    .why = It is not the one that the backup was made with.
    .action = Check capital letters and the keyboard layout, and try again.
error-backup-too-new = This backup is from a newer Sealpost
    .why = Its format is { $found }, and this version knows { $known }.
    .action = Update Sealpost. Nothing was changed.
error-file-unreadable = The file can’t be read
    .why = It may be gone, or belong to somebody else.
    .action = Choose another file.
error-file-unwritable = The file can’t be written
    .why = The place may be full, read-only or somebody else’s.
    .action = Choose another place. Nothing was saved.
error-group-name-invalid = This isn’t a valid group name
    .why = A name needs 1 to { $max } bytes and at least one visible character.
    .action = Choose another name.
error-group-not-over = This device is still in the group
    .why = Its history can be deleted once the group is over for this device.
    .action = Leave the group first.
error-link-refused = This link was not opened
    .why = Only addresses that begin with http or https are opened.
    .action = Copy it and look at it closely before you use it elsewhere.
error-member-unknown = That device is no longer in the group
    .why = It has since left or been removed.
    .action = Nothing to do.
error-message-unknown = This message is not there any more
    .why = It was deleted on this device.
    .action = Nothing to do.
error-no-memory = There isn’t enough memory right now
    .why = Making a key from a passphrase needs 64 MiB for a second.
    .action = Close other programs and try again. Nothing was changed.
error-not-available = This version can’t do that yet
    .why = It is coming in a later version.
    .action = Update Sealpost when that is available.
error-relay-ports-invalid = These ports can’t be used
    .why = The two ports must be different numbers from 1 to 65535.
    .action = Choose other numbers.
error-start-at-login-unavailable = Sealpost can’t be started at login
    .why = Its startup entry can’t be written.
    .action = Check the permissions of your configuration folder, then try again.

## Delivery issues

issue-unreadable-malformed = Something arrived that is not a message
    .why = Its bytes are damaged, or were never meant for this device. Anyone who knows this device’s key can cause this.
    .action = Nothing to do. If it happens often, tell whoever runs the relay.
issue-unreadable-sender-outdated = A message came from a version that is too old
    .why = Its sender’s Sealpost writes a format that this one no longer reads.
    .action = Update Sealpost on the other device and send the message again.
issue-unreadable-expired = A message was more than 60 days old
    .why = Messages this old are refused so that nobody can replay them. The clock on one of the two devices may also be wrong.
    .action = Check both clocks. If the message matters, ask for it again.
issue-unreadable-dropped-while-held = A message waiting for an update was lost
    .why = More than 100 messages from a newer version were waiting for this device, so the oldest was dropped.
    .action = Update Sealpost now. Each further message pushes out another one.
issue-unauthorized = Something came from an unauthorised sender
    .why = Its sender is not in the group, or not any more; or it asked to join with a code that is closed.
    .action = Nothing to do. If a device is waiting to join, show it a new code. If one is missing from the list of members, pair it again.
issue-held-for-upgrade = A message is waiting for an update
    .why = It was written by a newer version of Sealpost. It waits on the relay, for 30 days at most.
    .action = Update Sealpost on this device. Nothing is lost yet.
issue-handler-gave-up = A message could not be processed
    .why = It was tried five times and failed each time.
    .action = Report this as a bug. Ask for the message again once the bug is fixed.
issue-send-failed-too-large = A message was not delivered: it is too large
    .why = This relay accepts only smaller messages.
    .action = Split it and send the parts.
issue-send-failed-malformed = A message was not delivered: the relay can’t read it
    .why = That should not happen: this program or the relay has a bug.
    .action = Report it as a bug, then send the message again.
issue-send-failed-expired = A message was not delivered: 30 days went by
    .why = This device couldn’t hand it to the relay in that time.
    .action = Check the connection to the relay, then send the message again.
issue-id-reused = Two different messages have the same ID
    .why = There are two copies of the sender’s device, or its program has a bug. Only the first message was shown.
    .action = Ask the sender to send the second one again, and to use one device only.
issue-device-copied = Two copies of this device are running
    .why = Another program is using the keys of this device: its profile was copied. The relay hands each message to one or the other, so both may miss some.
    .action = Stop one of the two and delete its profile. To use both computers, pair the second as a device of its own.
issue-store-restored = This group’s data is older than its keys
    .why = It was restored from a backup, or is a copy, and another copy has been used since. Messages received in that time are missing here.
    .action = If another copy of this profile is still in use, stop one of them. Ask for any missing messages.
issue-store-repaired = This group’s data was damaged and has been repaired
    .why = Part of its file could not be read, perhaps because the disk is failing. What could be read was recovered; the old file was kept.
    .action = Check the disk. Others can send missing messages again.
issue-store-reset = This device started over and is not in the group any more
    .why = This group’s data was from a version that Sealpost can’t read any more. The messages on this device are gone.
    .action = Pair this device again, and remove its old entry on another device.
issue-away-too-long = This device was away for so long that messages may be missing
    .why = A relay keeps messages for a device for 30 days. Older ones, written while this device wasn’t connected, may never arrive. Some relays keep them for less time, so the gap may end later than shown.
    .action = Ask the others to resend anything important.
issues-missing = From { $from } to { $until }
issues-unknown = Something happened that this version can’t describe
    .why = It was recorded by a newer version of Sealpost.
    .action = Update Sealpost to read what it was.

## The page for phones

page-opening = Opening…
page-reload = Load the page again
page-start-title = Pair this phone first
    .about = On the computer, open Phones in Sealpost and choose to pair a phone. Then point this phone’s camera at the code: it opens this page by itself.
    .lost = If this phone was paired before, its browser has cleared the page’s data, or the relay has a new address. Pair the phone again; on the computer, remove the old entry.
page-code-version = The code needs another version
    .about = The code and this page are from different versions of Sealpost. Update Sealpost on the computer, then show a new code.
page-code-damaged = The code isn’t complete
    .about = Part of it was lost or changed on the way here. Scan the code from the screen itself, with the phone’s own camera.
page-storage-none = This browser can’t store anything here
    .about = In a private window, or with storage switched off, incoming messages would be lost. Open the page in a normal window: show a new code and scan it there.
page-storage-broken = Something could not be stored
    .about = The phone is full, or the browser has taken the storage away. What wasn’t stored is fetched again, so nothing is lost. Make room, then load the page again.
page-scan-again = On the computer, show a new code and scan it with this phone’s camera.
page-paste = Or paste the code’s address
    .about = If you opened this page from the home screen: point the camera at the code, and copy the address instead of opening it.
    .go = Pair
    .none = That isn’t the address of a pairing code for a phone. Copy all of it and paste it again.
    .elsewhere = That code is for a page at a different address. Open it in the browser, and add that page to the home screen.
page-trust = Only pair on a network you trust.

page-pairing-title = Pairing with { $desktop }
page-pairing-computer = the computer
page-step-relay = Reach the relay
page-step-answer = { $desktop } answers
page-step-compare = Compare the digits
page-step-confirm = Confirm on { $desktop }
page-pairing-connecting = Reaching the relay…
page-pairing-waiting = Waiting for { $desktop }. Leave the code open there.
page-digits-title = Are these the digits on { $desktop }?
page-digits-label = Six digits: { $digits }
page-digits-same = The codes match
page-digits-different = They differ
page-digits-about = If they differ, somebody may be in between. “They differ” stops here, and nothing is paired.
page-confirm-title = Now confirm on { $desktop }
    .about = You said that these digits match. As soon as you confirm on the computer, this phone is paired.
page-paired = Paired with { $desktop }.

page-failed-expired = This code is no longer valid
    .about = A code is good for five minutes and for one phone.
page-failed-ended = The pairing was ended on the computer
    .about = It was cancelled there, took too long, or another device used the same code. Nothing was paired.
page-failed-different = Nothing was paired
    .about = You said that the digits differ. If nobody mistyped or mixed up two codes, somebody on this network may have tried to get in between.
page-failed-other = Another device used this code
    .about = The computer answered a device that isn’t this phone. Nothing was paired.
page-failed-forged = An answer was not genuine
    .about = It could not be verified as coming from the computer that showed the code. Nothing was paired. Try it on a network you trust.
page-failed-token = This code doesn’t match the relay’s record
    .about = Something else has taken its place on the relay. Nothing was paired.
page-failed-refused = The relay didn’t understand this page
    .about = They have different versions. Load the page again; if that doesn’t help, update Sealpost on the computer.
page-replace-title = This phone is already paired with { $desktop }
    .about = This page can pair with only one computer. If you continue, the messages here are removed from this phone once the new pairing is done, and anything still waiting won’t go out.
page-replace-go = Pair again
page-replace-keep = Keep it as it is

page-farewell-here = This phone is unpaired
    .about = Its key and its messages are deleted here. The computer is told as soon as the relay is reached; keep this page open until then, if you can.
page-farewell-there = This phone was unpaired on the computer
    .about = Its key and its messages are deleted here. Messages that reached the computer are still there.
page-farewell-texts = These texts had not reached the computer. Copy what you need:
page-understood = Understood

page-groups-waiting = Waiting for { $desktop }
    .about = The groups appear here as soon as the computer sends them. It has to be switched on, with Sealpost running.
page-groups-none = No group to show yet
    .about = Groups appear here when they are shared with this phone. Choose which to share on { $desktop }, under Phones.
page-group-not-connected = { $desktop } can’t reach this group’s relay
page-group-needs-you = Something needs attention on { $desktop }
page-group-ended = Nothing more can be written in this group
page-group-gone = This group isn’t shared with this phone any more.
page-group-waiting = { $count ->
    [one] one text waiting
   *[other] { $count } texts waiting
}

page-connecting = Connecting…
page-offline = This phone has no network. What you write waits here and goes out automatically.
page-unreachable = No connection to { $relay }. What you write waits here and goes out automatically.
page-busy = The relay is busy. What you write waits here and goes out automatically.
page-misbehaves = The answers from { $relay } make no sense. What you write waits here; if this continues, check the relay on the computer.
page-refused-address = The relay doesn’t answer at this address any more. What you write waits here. Scan a new code if this continues.
page-not-understood = The relay and this page have different versions. What you write waits here.
page-wrong-token = Something else has taken this phone’s place on the relay. Pair it again.
page-blocked = { $desktop } hasn’t fetched anything for a while, and its space on the relay is full. The rest waits here.
page-unconfirmed = The relay lost its data for this phone. Waiting to hear from { $desktop }.
page-unconfirmed-long = Nothing has come from { $desktop } for a week. If it doesn’t know this phone any more, unpair here and pair again.
page-link-lost = The relay doesn’t know this phone any more. It was removed on { $desktop }, or neither was used for 30 days. If this continues, unpair here and pair again.
page-newer = { $desktop } has a newer version than this page. Load the page again.
page-skipped = { $count ->
    [one] Something that came for this phone couldn’t be read and was left out: it was damaged on the way, or didn’t come from { $desktop }. All messages are still on the computer. If this continues, pair this phone again on a network you trust.
   *[other] { $count } items that came for this phone couldn’t be read and were left out: they were damaged on the way, or didn’t come from { $desktop }. All messages are still on the computer. If this continues, pair this phone again on a network you trust.
}
page-clock-ahead = This phone’s clock is fast by { $span }. Correct it, or waiting messages may expire too soon.
page-clock-behind = This phone’s clock is slow by { $span }. Correct it while this page is open, or waiting messages may expire too soon.

page-text-waiting = Waiting on this phone
page-text-stored = On relay, waiting for { $desktop }
page-text-received = { $desktop } has it
page-text-failed = Not delivered: { $reason }
page-text-retry = Write it again
page-refused-not-member = { $desktop } isn’t in this group any more
page-refused-gone = the group has ended
page-refused-not-shared = the group isn’t shared with this phone
page-refused-other = { $desktop } couldn’t accept it
page-older-asked = Fetching older messages from { $desktop }…
page-older-waiting = Older messages are on { $desktop }. They’ll load when it answers.
page-empty = What you write goes to { $desktop }, and from there to the group.
page-empty-new = What you write is kept on { $desktop }, and on this phone. Devices that join later see what is written from then on.
page-kept = Kept on { $desktop }
page-only = only { $desktop } and its phones
page-cut = This is only the beginning. The whole text is on { $desktop }.
page-by-this-phone = From this phone

page-phone-title = This phone
page-phone-with = Paired with
page-phone-name = Known as
page-phone-contact = Last heard from
page-phone-no-contact = Not yet
page-phone-waiting = Waiting here
page-phone-waiting-none = Nothing
page-phone-relay = Through
page-language = Language
page-language-phone = Match phone
page-home-title = One tap away
    .about = Add this page to the home screen from the browser’s menu. On an iPhone or iPad the copy there keeps its own data: open that one and paste the address of a new code into it.
page-network-title = On this network
    .about = Messages are sealed between this phone and the computer. Over http, though, somebody who controls this network could change the page itself while it loads. Use it on networks that you trust.
page-unpair = Unpair this phone
page-unpair-title = Unpair this phone from { $desktop }?
page-unpair-does = The key, the messages and anything still waiting here are deleted from this phone, and the computer is told.
page-unpair-not = Nothing is deleted on the computer, and what was written stays in the groups.
