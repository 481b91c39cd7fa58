# The words of Sealpost, for the window, the tray and the notifications.
#
# Words for people: device, group, relay, invitation, short code, "on relay", waiting, removed,
# delivery issue, "this computer". An error has three parts: what happened (the value),
# .why and .action. Keys are shared by all languages; a test compares them.

## Files

file-code = sealpost-code.png
file-backup = Sealpost backup
file-picture = Image
file-text = Text

## Notifications

notification-something = New activity in Sealpost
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
notification-unknown = Message from { $author } that this version can’t display
notification-issues =
    { $count ->
        [one] 1 delivery issue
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
confirm-drop-unsent = Go on anyway, and never send what is waiting
match-yes = They match
match-no = They don’t match
just-now = just now
menu-label = Actions
menu-delete = Delete…
menu-leave = Leave…
menu-mark-read = Mark as read
menu-mute = Mute
menu-unmute = Unmute
menu-members = Members
menu-rename = Rename…
menu-react = React…
menu-edit = Edit
menu-delete-here = Delete for me…
menu-copy-caption = Copy caption
menu-forward = Forward…
menu-select = Select
menu-delete-everywhere = Delete for everyone…
menu-timer = Disappearing messages…
menu-clear = Clear history…

## Starting, and when nothing can be opened

starting = Opening your groups…
starting-upgrade = Upgrading a group’s data for this version…
failed-title = Sealpost can’t open your groups
failed-ways = You can restore a backup alongside your data, or export the messages that are still readable.
retire-group = Continue without the damaged group
retire-group-do = Continue without it
retire-group-title = Continue without the damaged group?
retire-group-export-first = To keep the messages that are still readable, export them first. Later exports skip this group.
retire-group-does = Sealpost stops trying to open this group and any other damaged ones. You can restore it from a backup or join it again.
retire-group-not-deleted = Nothing is deleted: its file stays in the profile folder under another name.
retire-group-not-told = The other members aren’t told. One of them can remove this device’s old entry.
failed-untouched = Nothing was changed or deleted.

## First start, and adding a group

first-title = Private messages, no account needed
first-lead = For your own devices and small groups, through a relay you can run yourself.
name-label = Name of this device
name-hint = Other devices in your groups will see this name.
device-rename = Rename this device
device-renamed = This device is now called { $name }.
name-empty = Enter a name.
name-invisible = The name needs at least one visible character.
name-too-long = { $over ->
    [one] This name is 1 character too long.
   *[other] This name is { $over } characters too long.
}
start-title = Add a group
way-start = Start a group
way-start-about = Then add your phone or another computer.
way-join = Join a group
way-join-about = Type the code shown on another computer, or paste its link.
start-group = Start a group
start-group-busy = Starting the group…
join-with-code = Join with a code
relay-choice = Relay
relay-choice-here = Run one on this computer
relay-choice-address = I have a relay address
relay-address-label = Relay address
relay-address-hint = It starts with trueseal://. Ask the person who runs the relay.

## Pairing: show a code

pair-device = Add a device
add-phone = Phone
add-computer = Computer
add-later = Not now
add-by-link = Use a link or QR code instead
add-by-code = Use the short code instead
qr-label = QR code
pair-needs-relay = Computers can’t join until the relay is reachable.
code-valid-until = Valid until { $time }
code-minutes-left = { $minutes ->
    [one] 1 minute left
   *[other] { $minutes } minutes left
}
code-seconds-left = { $seconds ->
    [one] 1 second left
   *[other] { $seconds } seconds left
}
code-link = Send this link to the other computer
code-copy = Copy link
code-anyone = Anyone with the link can ask to join, and you confirm. It works only while this page is open.
code-outside = The computer is in another network
code-preparing = Creating a code…
code-new = Get a new code
code-closed-accepted = The device was added.
code-closed-cancelled = This code is no longer valid.
code-closed-expired = This code expired after ten minutes.
code-closed-why = Nobody can join with it now. Get a new one to add a device.
code-closed-left = The invitation ended when you left “Add a device”.
requests-title = Devices asking to join
request-compare = Does { $name } show the same four words?
request-looks-like = Careful: this name looks like { $member }, which is already in the group. Go by the four words, not the name.
request-stale-accepted = { $name } tried to join with an invitation that was already used. It needs a new code.
request-stale-closed = { $name } tried to join with an expired invitation. It needs a new code.
admission-dropped-full = { $name } couldn’t join: other devices were added at the same time, and the group is full.
admission-dropped-removed = { $name } couldn’t join: it was removed in the meantime.
cohesion-unlisted = The other devices don’t currently list this one as a member. Your messages will wait until they do.
cohesion-admission-void = The device that added this one was removed at the same time, so the others don’t count this one as a member. Leave the group and join again with a code from a current member.
cohesion-cut-off = The device that added this one has left, and the others haven’t been in touch. They may be offline. If this continues, the group has split: leave it and join again with a code from one of them.
request-spoken = { $name } wants to join. Its words are: { $words }
passing-label = Share earlier messages with it
passing-none = None
passing-month = Last 30 days
passing-all = All
passing-to = { $count ->
    [one] Passing 1 earlier message on to { $name }…
   *[other] Passing { $count } earlier messages on to { $name }…
}
passing-from = { $count ->
    [one] Receiving 1 earlier message from { $name }…
   *[other] Receiving { $count } earlier messages from { $name }…
}
passing-adding = Adding the earlier messages from { $name }…
passing-refused = { $name } is in the group, but gets no earlier messages. They travel as a file, which failed:
words-label = Four words
code-save = Save QR code
code-saved = QR code saved.

## Pairing: a code to read out

spoken-reaching = Getting a code…
spoken-join = On the other computer, open Sealpost, choose “Join with a code” and type:
spoken-computer = Choose { $computer } there, or enter the address { $relay }.
spoken-label = Short code
spoken-relay = Enter the address { $relay } there, even if it lists computers nearby.
spoken-relay-label = Web address of the relay
spoken-relay-hint = For example relay.example.org, 192.0.2.7:7703 or https://relay.example.org. Ask the person who runs the relay, or leave this empty to try the default.
spoken-relay-again = Try this address
spoken-relay-usual = Try the default address
spoken-one-guess = The code works once.
spoken-aloud = The code is { $code }
spoken-met = Another device entered a code. Checking it…
spoken-passing = The code is correct. Sending the invitation…
spoken-silent = The other device has stopped responding. If its app was closed, get a new code.
spoken-done = The other computer has the invitation. Four words will appear here when it asks to join.
spoken-take-back = Cancel the code
lost-given = Your short code is no longer valid
    .about = Sealpost was closed or locked while it was showing the code. Get a new one.
lost-taken = Joining was interrupted
    .about = Sealpost was closed or locked before the invitation arrived. Ask for a new code.
lost-text = A transfer with a code didn’t finish
    .about = Sealpost was closed or locked before the files or the text arrived. Start again with a new code.

## Pairing: enter a code

enter-label = Code or link
enter-how = On a computer in the group, choose “Add a device”, then “Computer”.
enter-example = 7-velvet-cottage-abbey
enter-open-image = Open a QR code image
enter-drop = or paste or drop one here
enter-reading-image = Reading the image…
enter-connect = Connect
enter-connecting = Connecting…
preview-relay = This invitation uses the relay at
preview-relay-key = Relay key:
preview-token = This invitation has no relay address
preview-nothing-yet = When you connect, this device will ask to join as { $name }.
enter-words = Suggestions:
enter-words-how = Press the down arrow to choose.
enter-words-spoken = { $words }. Press the down arrow to choose.
enter-understood = Read as { $code }
enter-more = A short code is a number and three words. { $count ->
    [one] 1 word so far.
   *[other] { $count } words so far.
}
enter-computer = Which computer is named under the code?
enter-computer-label = Address of the other computer
enter-computer-looking = Looking for nearby computers… You can also type the address shown under the code.
enter-relay = Which relay?
enter-relay-group = used by { $name }
enter-relay-found = nearby
enter-relay-other = Enter an address
enter-relay-label = Name or address of the relay
enter-relay-hint = It’s shown under the code, for example 192.0.2.7 or relay.example.org.
enter-reaching = Connecting…
enter-waiting = Waiting for the other device…
enter-waiting-long = No answer yet. The code may have been used already, or its number or the chosen relay may be wrong.
enter-met = Found the other device. Checking the code…
enter-passing = The code is correct. Receiving the invitation…
enter-silent = The other device has stopped responding. If its app was closed, ask for a new code.
enter-arrived = Invitation received.
enter-give-up = Stop waiting

## Pairing: the joining side

join-title = Does the other computer show the same four words?
join-about = Compare all four, in order.
join-preparing = Preparing the four words…
words-different-about = If they don’t match, someone may be intercepting the connection, and this device won’t join.
join-wait-title = Almost there
join-wait-about = You confirmed these words:
join-wait-accept = Now choose “They match” on the other computer.
join-no-words = No words on the other computer? Sealpost may be closed there, or the invitation may have expired. Ask for a new code.
join-refused-closed = This invitation has expired
    .about = An invitation works for ten minutes, and only while “Add a device” is open on the other computer. Ask for a new code.
join-refused-used = This invitation was already used
    .about = Each invitation adds one device. Ask for a new code.
join-refused-declined = The other computer declined
    .about = Someone chose “They don’t match” there. To try again, ask for a new code.
join-refused-relay = The relay refused the request
    .about = Try again with a new code. If that doesn’t help, ask the person who runs the relay.
join-new-code = Enter a new code
join-again = Join again
join-again-title = Join “{ $group }” again
join-again-about = Use an invitation to the same group: your earlier messages will stay in it.
join-wait-finish = Setting up the group…
join-wait-sending = Sending your request…
join-wait-relay = Waiting for the relay. Your request will go out as soon as it responds.
join-cancel = Cancel joining
paired = Connected. Say hello!

## Handing a text to anyone


## Groups and their connection

groups-label = Groups
groups-show = Show groups
group-add = Add a group
group-muted = Muted
group-unnamed = New group
group-default-name = My devices
unread = { $count ->
    [one] 1 unread message
   *[other] { $count } unread messages
}
group-devices = { $count ->
    [one] Only this device
   *[other] { $count } devices
}
connection-short-connecting = Connecting…
connection-short-none = No connection
connection-short-unsupported = Incompatible relay
status-short-not-joined = No longer a member
status-short-restored = Restored from backup
status-short-left = Left the group
status-short-removed = Removed
status-short-admission-void = Couldn’t join
status-short-destroyed = Group destroyed
status-short-group-full = Group was full
status-short-store-reset = Data was reset
status-short-refused = Couldn’t join
status-short-leaving = Leaving…
status-short-destroying = Destroying…
relay-here = this computer
status-joining = Joining…
status-not-joined = This device is no longer in the group
status-restored = This group was restored from a backup
status-left = This device has left the group
status-removed = This device was removed from the group
status-admission-void = This device couldn’t join the group
status-destroyed = The group was destroyed
status-group-full = The group was full
status-store-reset = This device’s data was reset, so it’s no longer in the group
status-leaving = Leaving the group…
status-destroying = Destroying the group…
connection-connected = Connected through { $relay }
connection-connecting = Connecting through { $relay }…
connection-disconnected = Can’t connect to { $relay }. Retrying…
    .action = Check that the relay is running. Your messages will go out when it’s back.
connection-name-not-found = Can’t find { $relay } on this network
    .action = Check the relay’s address and this computer’s connection.
connection-refused = No relay is running at { $relay }
    .action = Start the relay, or check the port in its address. Your messages will go out when it’s back.
connection-refused-here = The relay on this computer isn’t running
    .action = Turn it on in the Relay panel. Your messages will go out when it’s back.
connection-owner-absent = Can’t reach { $relay }
    .action = Open Sealpost on { $relay } and check that its relay is on. Your messages will go out when it’s back.
connection-no-answer = No response from { $relay }
    .action = It may be off, on another network or behind a firewall. Your messages will go out when it’s back.
connection-something-else = The program at { $relay } isn’t a relay
    .action = Check the port in the relay’s address.
connection-wrong-key = A different relay is running at { $relay }, so nothing was shared with it
    .action = Ask the person who runs your relay for its current address.
connection-no-relay = This group has no relay yet
    .action = Choose “Change the relay” to use this computer or enter an address.
connection-none-reached = Can’t reach the others. Retrying…
    .action = Open Sealpost on another computer in this group, or check this computer’s connection. Your messages will go out when a relay is back.
connection-none-left = This group has no relay left
    .action = Add a server in the Relay panel, or use this computer as a relay.
connection-lost = Lost the connection to { $relay }. Retrying…
    .action = Your messages will go out when it’s back.
connection-unavailable = The relay at { $relay } is unavailable. Retrying…
    .action = Its disk may be full: tell the person who runs it. Your messages will go out when it’s back.
connection-unsupported = The relay at { $relay } needs a different version of Sealpost
    .action = Update whichever is older: this app or the relay.
devices-reachable = { $count ->
    [one] { $names } is reachable
   *[other] { $names } are reachable
}
    .many = { $count } computers are reachable
devices-unreachable = { $count ->
    [one] { $names } isn’t reachable
   *[other] { $names } aren’t reachable
}
    .many = { $count } computers aren’t reachable
devices-heard = { $name } was last heard { $ago }
    .short = last heard { $ago }
devices-waiting-here = { $count ->
    [0] None of your messages waits on this computer
    [one] 1 message waits on this computer
   *[other] { $count } messages wait on this computer
}
devices-keep-running = { $count ->
    [one] { $names } gets your waiting messages once Sealpost runs there and on this computer at the same time.
   *[other] { $names } get your waiting messages once Sealpost runs there and on this computer at the same time.
}
    .many = { $count } computers get your waiting messages once Sealpost runs there and on this computer at the same time.
group-name = Group name
group-name-hint = Everyone in the group will see this name.
group-name-new-hint = Optional, for example “Family”.
group-rename = Rename group
group-renamed = The group is now called { $group }.
members-full = A group can have up to { $max } computers. Remove one to add another.
clock-ahead = This computer’s clock is { $span } fast. Correct it, or messages may expire early or be rejected.
clock-behind = This computer’s clock is { $span } slow. Correct it, or messages may expire early or be rejected.
ended-about = You can read earlier messages, but not send new ones.
ended-about-restored = You can read its messages. Backups contain no keys, so join again to send and receive.
ended-about-left = You can still read earlier messages.
ended-about-leaving = The other devices will be told as soon as the relay responds. You can still read earlier messages.
ended-about-destroying = The other devices will be told as soon as the relay responds. Each of them keeps its messages.
ended-about-store-reset = Join again, then remove this device’s old entry from the members.
ended-about-removed = You can still read earlier messages. Any that were waiting won’t go out.
ended-about-admission-void = The device that added this one was removed at the same time. Join again with a code from a current member.
ended-about-group-full = Other devices were added at the same time. Ask a member to make room, then join again.
ended-about-destroyed = A member ended this group for everyone. You can still read earlier messages.

## Messages

messages-label = Messages
messages-loading = Loading messages…
messages-spoken = { $count } new messages
message-spoken = { $name }: { $text }
message-mine = From this device
# Behind an author's name: the phone that the message was written on.
message-via = from { $phone }
message-unknown = This version can’t display this message
message-show-all = Show full message
message-written = written { $moment }
new-messages = New messages
jump-end = Go to latest
jump-new = { $count ->
    [one] 1 new message
   *[other] { $count } new messages
}
day-today = Today
day-yesterday = Yesterday
empty-alone = It’s just this device so far
empty-alone-about = Add another device, and your messages will appear there too.
empty-new = It’s just this computer so far
empty-new-about = Add your phone or another computer, or start with a note to yourself.
kept-hint = These messages are only on this computer and its phones. A computer that joins later gets them only if you share them.
empty-group = No messages yet
empty-group-about = Only the devices in this group can read what you write. A computer that joins later gets earlier messages only if someone shares them.
empty-ended = No messages
empty-ended-about = None of this group’s messages are on this device.
composer-label = Write a message
composer-unsent = Your draft won’t be saved.
composer-unsent-copy = Copy draft
composer-left = { $left ->
    [one] 1 character left
   *[other] About { $left } characters left
}
composer-too-long = { $over ->
    [one] 1 character too long.
   *[other] { $over } characters too long.
} Shorten the message, or send it as a file.
send = Send
composer-draft-too-long = Only the beginning of a draft this long is kept after a restart.
message-failed-spoken = Not delivered: { $text }
message-retry = Retry
message-retry-of = Retry: { $text }
message-retried = Sending again.
message-copy = Copy text
message-copy-of = Copy text: { $text }
message-delete = Delete
message-delete-of = Delete: { $text }
message-delete-title = Delete this message?
message-delete-does = The message is deleted from this device.
message-delete-not = Other devices keep their copies, or may still receive them.
message-deleted = Deleted on this device.
selection-count = { $count } selected
selection-save = Save…
selection-delete =
    { $count ->
        [one] Delete this message?
       *[other] Delete { $count } messages?
    }
    .about = The selection is deleted from this device, with Sealpost’s copies of its files.
forward-title =
    { $count ->
        [one] Forward this message
       *[other] Forward { $count } messages
    }
    .about = The whole group gets a copy from you, without the author’s name.
    .timer = The copy doesn’t disappear with the original. That group’s own timer applies.

## Replies, reactions, edits and timers

message-reply = Reply
message-react = React
message-more = More actions
message-edited = edited
message-passed-on = Passed on by { $name }
message-disappears = Disappears on { $moment }
quote-label = In reply to
quote-show = Show the original message
quote-missing = Original message not available
composer-reply = Reply to { $name }
composer-reply-own = Reply to your message
composer-edit = Edit message
delete-everywhere = Delete for everyone
delete-everywhere-title = Delete this message for everyone?
delete-everywhere-does = The message is deleted here now, and on the other devices when they’re next online.
delete-everywhere-files = Its files are deleted from the relay, and so are Sealpost’s copies of them.
delete-everywhere-not = Someone may already have read, copied or saved it.
delete-everywhere-done = Deleted for everyone.
keepers-edit = { $count ->
    [one] { $names } may need an update, and will keep the original text until then.
   *[other] { $names } may need an update, and will keep the original text until then.
}
keepers-delete = { $count ->
    [one] { $names } may need an update, and will keep the message until then.
   *[other] { $names } may need an update, and will keep the message until then.
}
keepers-timer = { $count ->
    [one] { $names } may need an update, and will keep all messages until then.
   *[other] { $names } may need an update, and will keep all messages until then.
}
timer-title = Disappearing messages
timer-off = Off
timer-state = Disappearing messages: { $time }
timer-about = Each device deletes new messages this long after they arrive there, whether or not they were read. Any member can change this.
timer-limits = Earlier messages stay, and so does anything that someone has copied or saved.
clear = Clear history
clear-title = Clear the history of { $group }?
clear-does = All messages of this group are deleted from this device, with Sealpost’s copies of their files. This can’t be undone.
clear-not-others = The other members keep their messages, and still get the texts that wait here. This device stays in the group.
clear-not-saved = Files that you saved, and backups, stay as they are.
clear-done = History cleared.
emoji-insert = Insert emoji
emoji-more = More emoji
emoji-search = Search emoji
emoji-none = No emoji found
emoji-tone = Change skin tone ({ $tone } of 6)
emoji-smileys = Smileys
emoji-people = People
emoji-nature = Animals and nature
emoji-food = Food and drink
emoji-places = Travel and places
emoji-activities = Activities
emoji-objects = Objects
emoji-symbols = Symbols
emoji-flags = Flags

## Sending to some devices

to-label = To
to-everyone = Everyone
    .about = All devices in the group
to-list = Who gets it
    .several = Tick the boxes to choose several.
    .include = Include { $name }
to-phone = Phone · { $computer } can read along
to-outdated = Unavailable until Sealpost is updated and started on { $computer }
    .short = Needs an update
to-gone = Device that has left
    .about = A device that you chose is no longer in the group. Choose again.
to-nobody = Devices that have left
to-undecided = Choose devices
    .about = This draft was meant for only some devices. Choose who gets it.
to-reply = A reply goes only to the devices that have the message.
to-names = To { $names }
to-here = This message is only for this computer or its phones, so no other computer gets it.
to-forward = What you forward was only for some devices. Now every device in the group gets it.
to-clipboard = Devices that get it

## How far an own message has come

delivery-nobody = Saved here
delivery-withdrawn = Didn’t go out to { $names }
delivery-waiting = Waiting
    .count = { $count } waiting
delivery-sending = Sending
    .count = { $count } sending
delivery-only-here = Only on this computer
delivery-here-for = Waits on this computer for { $names }
delivery-here-one = Waits on this computer
delivery-on-relay = On relay for { $count } of { $total }
delivery-on-relay-one = On relay
delivery-delivered = Delivered to { $count } of { $total }
delivery-delivered-one = Delivered
delivery-downloaded = Downloaded by { $count } of { $total }
delivery-downloaded-one = Downloaded
delivery-read = Read by { $count } of { $total }
delivery-read-one = Read
delivery-failed = Failed
    .count = { $count } failed
delivery-too-large = too large for the relay
    .action = The relay only accepts smaller messages. Send it in parts.
delivery-malformed = the relay couldn’t read it
    .action = Update Sealpost on this device, then send it again.
delivery-expired = not accepted within 30 days
    .action = The relay was unreachable for 30 days. Check it, then send the message again.
delivery-lost = lost when the other device was restored
    .action = That device was put back to an earlier state. If you know why, send the message again.
undelivered = not delivered in time
    .action = The relay or the other device was unreachable for 30 days, or a clock is wrong. Check them. If the message doesn’t go out then, send it again.
rejection-inbox-full = { $whom ->
    [me] This device’s inbox on the relay is full
    [none] A device’s inbox on the relay is full
   *[other] { $name }’s inbox on the relay is full
}
    .action = There will be room once that device comes online and downloads its messages. Sealpost keeps trying.
rejection-rate-limited = { $whom ->
    [me] This device’s inbox on the relay is getting too many messages
    [none] A device’s inbox on the relay is getting too many messages
   *[other] { $name }’s inbox on the relay is getting too many messages
}
    .action = Sealpost keeps trying. If this continues, tell the person who runs the relay.
rejection-relay-full = The relay is full
    .action = The person who runs it has to make room. Sealpost keeps trying.
rejection-not-registered = { $whom ->
    [me] This device isn’t registered on this private relay
    [none] A device isn’t registered on this private relay
   *[other] { $name } isn’t registered on this private relay
}
    .action = Ask the person who runs the relay for an access token. One member enters it for the whole group.
rejection-token-unknown = The group’s access token was revoked
    .action = Ask the person who runs the relay for a new one. One member enters it for the whole group.
rejection-device-quota = The access token allows no more devices
    .action = Remove a device, or ask the person who runs the relay for a token that allows more.
rejection-byte-quota = The group has used up its space on the relay
    .action = There will be room once the other devices download their messages. The person who runs the relay can also allow more.
rejection-unavailable = The relay can’t take messages right now
    .action = Sealpost keeps trying. If this continues, tell the person who runs the relay.
detail-title = Message details
detail-written = Written { $moment }
detail-passed-on = { $name } passed this message on when this device joined. Only { $name } vouches for its text and its author.
detail-nobody = No other computer was in the group when you wrote this. One that joins later gets it only if you share earlier messages with it.
detail-kept = Devices download it when they’re online. The relay keeps it until { $date } at the latest.
detail-here = While this computer is off, { $names } can’t get it.
detail-no-receipt = No receipt is expected from { $names }: receipts are off there, or it’s an older version of Sealpost. The message may have arrived all the same.

## Sending and receiving files

notification-files =
    { $files ->
        [0] A folder from { $author }
        [one] A file from { $author }
       *[other] { $files } files from { $author }
    }
notification-copied = A new message is on the clipboard
notification-copied-from = A message from { $author } is on the clipboard
notification-clipboard-queued-for = The clipboard is on its way to { $names }
notification-clipboard-queued = The clipboard is on its way
notification-no-group = There is no group for these files yet. Start or join one, then try again.
notification-new-message = New message
notification-test = This is a test. Notifications work on this phone.
notification-renew = Open Sealpost to keep getting notifications.
notification-code-delivered = The other side has received your files.
notification-code-saved = The files that you accepted are saved.
file-name-text = Text.txt
file-name-image = Pasted image.png
file-dialog-files = Choose files to send
file-dialog-folders = Choose a folder to send
file-dialog-save = Save as
file-dialog-save-folder = Choose a folder to save in
attach = Attach files
attach-files = Files…
attach-folder = Folder…
attach-text = Send as a file…
attach-pasted-text = Send the text as a file…
attach-drop = Drop to send
attach-drop-group = Drop to send to { $group }
attach-drop-device = Drop on a device to send only to it
attach-drop-about = You’ll see a preview first.
attach-title = Send to { $group }
attach-group = To the group
attach-caption = Add a caption
attach-remove = Remove
attach-measuring = Checking…
attach-preparing = Preparing…
attach-skip-unreadable = Leave out unreadable files
changes-count = { $count ->
    [one] 1 item is changed or left out
   *[other] { $count } items are changed or left out
}
changes-kind = { $kind ->
    [linkOutside] Left out: the link is absolute or may lead outside the folder.
    [linkOverflow] Left out: the message has no room for more links.
    [special] Left out: it is a device, a pipe or a socket.
    [unreadable] Left out: it couldn’t be read.
    [nameNotUnicode] Left out: its name isn’t valid Unicode.
    [linkNotCreated] The link wasn’t created: the save was automatic, or it isn’t possible here.
    [renamed] It is saved as “{ $name }”.
    [notExecutable] It was saved without permission to run. After an automatic save, try “Save as…”.
    [notPrivate] It was private, but has this drive’s usual permissions here.
   *[omitted] Left out.
}
changes-more = Not listed: { $count }
changes-truncated = Not all links and permissions fit in the message, so the folder is saved as private. An archive would keep them all.
attach-keep-location = Send the original, with its location
attach-location-removed = { $count ->
    [one] A photo records where it was taken. Sealpost removes that; your file doesn’t change.
   *[other] { $count } photos record where they were taken. Sealpost removes that; your files don’t change.
}
attach-location-shared = { $count ->
    [one] Everyone in the group can find out where the photo was taken.
   *[other] Everyone in the group can find out where { $count } photos were taken.
}
attach-location-kept = It may record where it was taken. Videos, some raw formats and very large photos keep their location.
attach-location-folder = Files in it may keep their location: videos, some raw formats, very large photos, and all photos if the folder is above 2 GiB.
attach-outdated = { $count ->
    [one] { $names } may need an update to get the files.
   *[other] { $names } may need an update to get the files.
}
files-title = Files
files-items = { $count ->
    [one] 1 item
   *[other] { $count } items
}
files-count = { $count ->
    [one] 1 file
   *[other] { $count } files
}
files-more = and { $count } more
files-kinds = What to list
files-photos = Photos
    .none = No photos yet
    .about = The photos and videos in this group’s messages appear here, by month.
files-files = Files
    .none = No files yet
    .about = The documents, folders and other files in this group’s messages are listed here.
files-links = Links
    .none = No links yet
    .about = The web addresses in this group’s messages are listed here.
files-filter = Filter
files-filter-name = Find by name
files-filter-device = From which device
    .all = All devices
    .computers = Computers
    .phones = Phones
files-from-phone = { $phone } via { $computer }
files-nothing = Nothing matches
    .about = The filter looks at names, captions and links, but not inside files or folders.
    .clear = Clear the filter
files-menu = More actions
files-details = Details
files-options = Options
    .title = Downloading and saving
files-fetch-all = Download everything
    .about = Keep this group’s files on this computer, whatever their size.
files-show-message = Show in the conversation
files-remove = Remove copy
    .menu = Remove copy…
files-remove-title = Remove this copy?
files-remove-warning = This may be the last copy. Unless you have saved the files or still have the originals, they come back only if the relay or another device still has them.
files-remove-does = Sealpost deletes its copy of { $name } on this computer, and makes no new one by itself. The message stays.
spoken-image = Image { $name }, { $size }.
spoken-folder = Folder { $name }, { $size }.
spoken-file = { $count ->
    [one] File { $name }, { $size }.
   *[other] { $name }, { $size }.
}
transfer-action-of = { $action }: { $name }
transfer-download = Download
transfer-save = Save to Downloads
transfer-save-as = Save as…
transfer-show = Show in folder
transfer-open = Open
transfer-pause = Pause
transfer-resume = Resume
transfer-uploading = Uploading
transfer-downloading = Downloading
transfer-saving = Saving
transfer-amount = { $done } of { $total }
transfer-speed = { $size }/s
transfer-left = { $time } left
transfer-until = On the relay until { $when }
transfer-from-members = Downloads from another device
transfer-paused = Paused
transfer-saved = Saved in { $folder }
transfer-no-copy = Sealpost has no copy on this computer.
transfer-cancelled = You cancelled this transfer.
transfer-passing-on = It has arrived on this computer. The others get it when the relay can be reached.
transfer-wait-relay = Waiting for the relay
    .about = It continues when the relay can be reached.
transfer-wait-sender = Waiting for the sender
    .about = It continues when their device uploads the rest.
transfer-wait-phone = Waiting for the phone
    .about = Open the Sealpost page on the phone to continue.
transfer-wait-relay-full = The relay is full
    .about = It continues when the relay has room again.
transfer-wait-disk-full = The disk is full
    .about = Free some space on this computer, and it continues.
transfer-wait-not-registered = The relay doesn’t know this device
    .about = It’s private. Enter an access token for it, and the upload continues.
transfer-cancel-title = Cancel this transfer?
transfer-cancel-does = The upload stops, and the files are deleted from the relay. It can’t be resumed.
transfer-cancel-not = The others still see the message, with its names, caption and preview.
transfer-cancel-go = Cancel transfer
viewer-open = View { $name }
viewer-previous = Previous image
viewer-next = Next image
viewer-zoom = Full size
viewer-video = Sealpost doesn’t play videos. Open this one in another program.
viewer-other-format = Sealpost can’t show this image in full. Open it in another program.
viewer-place = { $place } of { $count }
album-save = Save all…
keep-copy = Keep a copy?
    .about = This message disappears, but a copy that you save, open or paste stays until you delete it.
    .confirm = Keep a copy
auto-save = Save automatically
    .about = New files from other devices go into a folder, except those that disappear.
auto-save-choose = Choose a folder…
auto-save-offer = Save this group’s files automatically?
    .decline = Don’t save automatically
delivery-upload = upload stopped
    .action = The message itself says why, and what you can do.
detail-files-kept = The relay keeps the files until every device has downloaded them, or until { $moment } at the latest.
message-delete-files = Sealpost’s copy of its files is deleted too, and an unfinished download is cancelled.
auto-fetch = Download files automatically
    .about = Sealpost keeps them encrypted on this computer. Larger files follow after a week at the latest, if there is room and you haven’t cancelled them. With “Never”, they don’t. To download all of a group’s files at once, open Files in that group.
auto-fetch-never = Never
auto-fetch-up-to = Up to { $size }
keep-once = Keep files only once
    .about = In all groups, Sealpost deletes its own copy of a file after 30 days, or now if it is older, provided that you have the same file in a safe place. Downloads isn’t one.
    .warning = Your file is never touched, but is then the only one on this computer. If you move, change or delete it, only another device can supply it.
    .not = A copy stays if your file has changed, or is in Downloads, in a temporary folder, on a removable drive or on a network share.
    .title = Keep files only once?
    .question = Free { $size } by keeping files only once?
    .no = Keep the copies
storage-title = Storage
storage-checking = Checking the files…
storage-messages = Messages: { $size }
storage-copies = Copies of files: { $size }
storage-freeable = Can be freed: { $size }
space-used = Sealpost’s copies of files take up { $size }.
space-free = Free up space…
space-free-title = Delete Sealpost’s spare copies?
space-free-warning = The files that you saved and your originals are then the only ones on this computer. If you move, change or delete one, only another device can supply it.
space-free-does = In all groups, Sealpost deletes its own copy of a file if it finds the same file in a safe place. Downloads isn’t one.
space-free-not = Your originals and the files that you saved to a folder aren’t touched.
space-free-not-last = All other copies stay. They are listed afterwards, and you can remove them one by one.
space-free-go = Delete spare copies
space-freed = Freed { $size }.
space-remaining = { $count ->
    [one] 1 copy stays
   *[other] { $count } copies stay
}
    .about = Each may be the last one, or is still needed. The largest come first.
backup-no-files = The names of files and photos are included, but their contents aren’t.
backup-files-left-out = { $count ->
    [one] 1 message has files. Their contents aren’t included, so save the ones that you need.
   *[other] { $count } messages have files. Their contents aren’t included, so save the ones that you need.
}
shortcut-attach = Attach files

## Members

members-title = { $count ->
    [one] Members: this device only
   *[other] Members ({ $count })
}
members-about = Any computer in the group can add and remove others.
fingerprint = Fingerprint
member-title = Device
member-since = Known here since
member-added-by = Added by
member-added-by-unknown = Unknown
device-reachable = Reachable now
device-unreachable = Not reachable
device-unreachable-heard = Not reachable, last heard { $ago }
device-heard = Last heard { $ago }
device-never-heard = Not heard yet
device-waiting = { $count ->
    [one] 1 message waits for it
   *[other] { $count } messages wait for it
}
    .here = { $count ->
        [one] 1 message waits for it on this computer
       *[other] { $count } messages wait for it on this computer
    }
    .partly = { $count } messages wait for it, { $here } of them on this computer
device-removal-unconfirmed = Hasn’t confirmed the removal of { $names } yet
member-last-message = Last message
member-no-message = No messages yet
member-phone = Phone, through { $computer }
member-phone-manage = Manage
member-presence = Sealpost can tell that a computer is reachable only if the relay runs there or here. Otherwise it shows when that computer was last heard. Anyone who runs one of the group’s relays can see which devices are connected to it.
member-remove = Remove from the group
member-removed = { $name } was removed.
protection-about = Messages are always end-to-end encrypted. With extra protection (forward secrecy), old keys are erased, so a key that is stolen later can’t open what someone recorded on the way. It doesn’t cover the messages stored on a device.
protection-waiting = No extra protection yet: waiting for keys
    .why = { $device ->
        [phone] It starts when you open the current Sealpost page on the phone. If it doesn’t, reload the page.
       *[computer] It starts by itself once both computers have exchanged keys.
    }
protection-too-old = No extra protection: needs an update
    .why = { $device ->
        [phone] The phone has an older Sealpost page. Reload it. If the phone was paired through a server, update that server first.
       *[computer] That computer runs an older version of Sealpost. Messages for it wait until it is updated, for up to 30 days.
    }
protection-unconfirmed = Extra protection delayed: new key unconfirmed since { $date }
    .why = This computer keeps an old key until that device confirms the new one, so its latest messages aren’t covered yet. Open Sealpost there.
protection-silent = Not heard from since { $date }: no extra protection
    .why = One key on that device opens everything written to it since then. Open Sealpost there, or remove the device if it is gone.
pending-title = The latest change of members is still waiting
pending-about = The relay hasn’t taken it for these devices yet, so they may still use the old list of members. Keep Sealpost open.
pending-unnamed = Unknown device
pending-former = no longer a member
compare-title = Verification code
compare-about = This code is made from both devices’ keys. If { $name } shows the same one, nobody is intercepting your messages.
compare-show = Show the code
compare-how = On { $name }, open this group’s members, choose { $me } and compare. Every digit must match.
history-title = Membership history
history-loading = Loading history…
history-empty = Nothing has happened yet.
history-about = This device only knows what has happened since it joined.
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
history-present = { $who } was already in the group
history-created = { $actor ->
    [me] This device started the group
    [none] The group was started
   *[other] { $by } started the group
}
history-joined = { $actor ->
    [none] This device joined
   *[other] This device joined, added by { $by }
}
history-renamed = { $whom ->
    [me] This device’s name changed from { $other } to { $who }
   *[other] { $other } is now called { $who }
}
history-timer = { $whom ->
    [me] This device set disappearing messages to { $time }
   *[other] { $who } set disappearing messages to { $time }
}
history-timer-off = { $whom ->
    [me] This device turned off disappearing messages
   *[other] { $who } turned off disappearing messages
}
history-passed-to = { $count ->
    [one] This device passed 1 earlier message on to { $who }
   *[other] This device passed { $count } earlier messages on to { $who }
}
history-passed-from = { $count ->
    [one] { $who } passed on 1 earlier message
   *[other] { $who } passed on { $count } earlier messages
}
history-passing-failed = Earlier messages couldn’t be transferred between this device and { $who }
history-key-changed = { $whom ->
    [me] This device announced a new encryption key
   *[other] { $who } announced a new encryption key
}
    .about = Earlier messages may not have reached it.
history-name-ignored = { $whom ->
    [me] An attempt to rename this device to “{ $other }” was ignored
   *[other] An attempt to rename { $who } to “{ $other }” was ignored
}
    .about = A member may be trying to pass as another, and older versions of Sealpost may show the wrong name. Ask the others, and remove any device you don’t trust.
history-key-ignored = { $whom ->
    [me] An attempt to replace this device’s encryption key was ignored
   *[other] An attempt to replace { $who }’s encryption key was ignored
}
    .about = A member may be trying to cut it off, and older versions of Sealpost may use the wrong key. Compare verification codes, and remove any device you don’t trust.
history-warning = Warning:
history-destroyed = { $actor ->
    [me] This device destroyed the group
    [none] The group was destroyed
   *[other] { $by } destroyed the group
}
remove-title = Remove { $name } from { $group }?
remove-does-shut = { $name } can no longer send or receive messages in this group.
remove-does-told = All devices in the group are told, including that one. One that is off now may write to it until then.
remove-does-relay = The group stops using the relay on { $name }.
remove-keep-servers = Keep using { $names }
    .about = { $count ->
        [one] This relay came from { $name }. Keep it only if you trust whoever runs it.
       *[other] These relays came from { $name }. Keep them only if you trust whoever runs them.
    }
remove-stand-in = The group would have no other working relay. This one accepts connections from your network.
remove-no-relay = The group will have no relay left that is known to work. Without one, no messages can be exchanged.
remove-strands = { $count ->
    [one] { $names } may run an older version of Sealpost and be cut off. Update it first.
   *[other] { $names } may run an older version of Sealpost and be cut off. Update them first.
}
remove-not-erase = { $name } keeps the messages it already has. Nothing is deleted there.
remove-not-read = It may still download messages that are already waiting for it on the relay.
remove-not-files = Its finished uploads stay available on the relays that the group keeps.
remove-files-not-here = { $count ->
    [one] 1 message has files that aren’t on this computer, and that only { $name } may have. Download them first.
   *[other] { $count } messages have files that aren’t on this computer, and that only { $name } may have. Download them first.
}
remove-not-final = { $name } can join again with a new code.
leave-group = Leave the group
leave-title = Leave “{ $group }”?
leave-recent = { $name } joined a few minutes ago. If you leave while another device is being added elsewhere, the two may never find each other. It’s best to wait until the others have been online.
leave-recent-me = This device joined a few minutes ago. If it leaves while another device is being added elsewhere, some devices may never find each other. It’s best to wait until the others have been online.
leave-recent-anyway = Leave now anyway
leave-does-told = The other devices remove this one from their member lists.
leave-does-quiet = You can no longer send or receive messages in this group.
leave-does-waiting = Messages that are still waiting go out first.
leave-does-alone = The group ends, as no other device is in it.
leave-not-history = You can still read the messages on this device until you delete them.
leave-not-others = The group continues without this device, and nothing is deleted elsewhere.
leave-not-full = A device whose space on the relay is full may not find out.
destroy-group = Destroy the group
destroy-title = Destroy “{ $group }” for everyone?
destroy-does-end = { $count ->
    [one] The group ends on its only device.
   *[other] The group ends on all { $count } devices as they come online.
}
destroy-does-keys = Its keys and its list of members are deleted on each of them.
destroy-does-waiting = Messages that still wait on other devices won’t go out.
destroy-not-history = Each device can still read its messages.
destroy-not-offline = A device that never comes online again won’t find out.
destroy-not-back = This can’t be undone. You would have to start a new group and add the devices again.
destroy-understood = I understand that this ends the group for everyone
forget-group = Stop waiting
forget-title = Stop waiting for the relay and end “{ $group }” now?
forget-does-end = The group ends on this device immediately.
forget-does-unheard = Devices that haven’t been told yet keep listing this one.
forget-does-undestroyed = Devices that haven’t been told yet carry on with the group.
erase-group = Delete from this device
erase-new = Delete this group
erase-does-phones = Your phones no longer show it.
erase-not-backup = Existing backups aren’t changed.
erase-title = Delete “{ $group }” from this device?
erase-does-messages = All of its messages on this device are permanently deleted.
erase-does-list = The group is removed from your list.
erase-not-others = Nothing changes on other devices.

## The relay

relay-title = Relay
relay-of-group = This group’s relay
relay-fold-server = Address and servers
relay-fold-outside = Away from home
relay-fold-details = Ports and storage
relay-path-others = { $count ->
    [0] No others yet
    [one] 1 other computer
   *[other] { $count } other computers
}
relay-address = Address
relay-run = Run a relay on this computer
relay-line-off = Relay is off
relay-line-starting = Relay is starting…
relay-line-on = Relay is on
relay-line-failed = Relay couldn’t start
relay-off-about = A relay holds messages until devices download them, and can’t read them. While it’s off, groups that have no other relay have to wait.
inbox-overdue-banner = Waiting messages are still being fetched. If a member was removed meanwhile, it may still get what you send now.
relay-off-banner = The relay on this computer is off. Messages will wait until it’s back on.
relay-on-about = Devices on the same network can reach it while this computer is on. A firewall must allow ports { $receive } and { $push }, and usually 7703 for short codes.
relay-waiting = Messages waiting
relay-waiting-count = { $count ->
    [0] None
   *[other] { $count }
}
relay-bytes = Space used
relay-waiting-for = Waiting for
relay-waiting-devices = { $count ->
    [one] 1 device
   *[other] { $count } devices
}
relay-devices = Devices connected
relay-port-receive = Receiving port
relay-port-push = Sending port
relay-addresses = Addresses
relay-interface = Address in codes
relay-interface-automatic = Automatic
relay-interface-option = { $address } ({ $name })
relay-interface-tunnel = Only devices in this VPN can use new codes.
outside-switch = Reachable from outside
outside-about = Asks your router to forward the relay’s two ports, so that members stay connected away from home. They learn your public IP address. Phones aren’t included.
outside-relay-off = The ports are forwarded while the relay is on.
outside-asking = Asking the router…
outside-on = Reachable at { $host }
outside-name = Outside name or address
    .about = Optional: a dynamic DNS name, or your address if you forward the ports yourself. Other ports follow it, as in home.example:17700,17701.
    .told = Members try { $address } when they’re away.
relay-no-address = This computer isn’t on a network right now.
relay-first-expiry = Next expiry
relay-change = Change the relay
    .why = Does only this computer need another address?
relay-change-do = Use this relay
relay-changed = The group now uses a different relay.
relay-change-others = This affects only this device, and each of the others has to switch to the same relay by itself. To move the whole group at once, choose “Add a server” instead.
relay-change-kept = Messages waiting here will go through the new relay. Those already on the old one stay there until they’re downloaded or expire.
relay-share = Share relay address
relay-share-title = Relay address
relay-share-about = This address doesn’t let anyone join the group or read messages. If the relay is private, another group also needs an access token to use it.
relay-copy = Copy address
relay-ports-edit = Change ports
relay-ports-about = The relay restarts with the new ports and keeps them. Devices that know the old ones need the new address.
relay-ports-invalid = The two ports must be different numbers from 1 to 65535.

stand-in = { $whom ->
    [none] Keep this group working when the other computer is off
   *[other] Keep this group working when { $name } is off
}
    .question = { $whom ->
        [none] Keep this group working when the other computer is off?
       *[other] Keep this group working when { $name } is off?
    }
    .about = Runs a private relay here, reachable on your network.
    .yes = Turn on
    .no = No, thanks
    .here = Use this computer as a relay for this group
    .open = The relay on this computer has to be made private first.
    .proxied = Not available while a proxy is set.
relays-title = This group’s relays
relays-this-computer = This computer
relays-connected = Connected
relays-preferred = Preferred
relays-spare = Not needed at the moment
relays-retired = Retired, only a fallback
relays-dropped = No longer used
relays-needs-approval = Needs your approval
relays-added-by = Added by { $name }
relays-old-members = { $count ->
    [one] { $names } needs an update, and may use only its original relay until then.
   *[other] { $names } need an update, and may use only their original relay until then.
}
relays-unannounced = { $count ->
    [one] { $names } hasn’t reported its version, and may be too old to use several relays.
   *[other] { $names } haven’t reported their versions, and may be too old to use several relays.
}
relays-add = Add a server
    .why = A server that is always on holds the group’s messages while all its computers are off.
    .about = The whole group will prefer this server, and keep its other relays. Whoever runs it can see the devices’ IP addresses and when they’re online, but can’t read messages.
    .confirm = Add for everyone
    .done = The server was added.
relays-prefer = Prefer
    .done = The group now prefers { $name }.
relays-retire = Retire
    .title = Retire { $name }?
    .does = The whole group switches to its other relays.
    .mind = The server remains a fallback for 30 days, so that devices that are off can catch up. Keep it running until they have.
    .done = { $name } was retired.
relays-approve = Approve
    .title = Connect to { $name }?
    .does = This device starts using the relay at { $address }, an address that came from another member.
    .mind = Sealpost couldn’t confirm that the address is public, so it may lead into a private network. Approve it only if you know it.
    .done = { $name } was approved.
approval-offer = The relay on { $name } can’t be reached. Approving its addresses may help.
approval-review = Review addresses
approval-decline = Don’t ask again
approval-address = This device may connect to { $host }, ports { $receive } and { $push }.
approval-mind = Sealpost hasn’t checked these addresses. They came from { $name } and may lead into a private network, so approve them only if you trust that computer.
diagnosis-running = Testing the whole group…
diagnosis-title = The whole group
diagnosis-reached = Reached by { $reached }
diagnosis-missed = Reached by { $reached }, but not by { $missed }
diagnosis-unreached = Not reached
diagnosis-silent = { $count ->
    [one] { $names } didn’t answer. It is off, has an older version, or shares no relay with this computer.
   *[other] { $names } didn’t answer. They are off, have an older version, or share no relay with this computer.
}
diagnosis-talking = If { $off } goes off, { $names } can still talk.
diagnosis-cut-off = If { $off } goes off, { $names } will be cut off.
diagnosis-maybe-cut-off = If { $off } goes off, { $names } may be cut off.
relays-history-unknown = A member
relays-history-added = { $actor ->
    [me] This device added the server { $server }
   *[other] { $by } added the server { $server }
}
    .member = { $actor ->
        [me] This device now runs a relay for this group
       *[other] { $by } now runs a relay for this group
    }
relays-history-preferred = { $actor ->
    [me] This device made { $server } the preferred relay
   *[other] { $by } made { $server } the preferred relay
}
    .member = { $actor ->
        [me] This device changed the preferred relay
       *[other] { $by } changed the preferred relay
    }
relays-history-retired = { $actor ->
    [me] This device retired the server { $server }
   *[other] { $by } retired the server { $server }
}
    .member = { $actor ->
        [me] This device no longer runs a relay for this group
       *[other] { $by } no longer runs a relay for this group
    }

relay-line-full = Relay is full
relay-full = The relay is full and takes no new messages. Free some disk space, or revoke a group that uses a lot.
relay-full-inboxes = { $count ->
    [one] 1 device’s inbox is full. New messages for it wait with their senders until it comes online.
   *[other] { $count } devices’ inboxes are full. New messages for them wait with their senders until they come online.
}

# Private relays
token-label = Access token
token-have = I have an access token
token-hint = It starts with spa1_. Devices that join the group don’t need it.
token-needed = This relay is private. Ask the person who runs it for an access token.
token-enter = Enter an access token
token-about = A private relay only serves groups that have an access token. Ask the person who runs it for one.
token-use = Use this token
token-checking = Checking…
token-saved = Access token saved.
access-title = Who can use this relay
access-private = Private
access-open = Open to anyone
access-switch = Private relay
access-private-about = Only your groups and those you allow can use it. Devices that join them need no extra step.
access-open-about = Anyone who can reach this relay can use it, or fill it up so that your messages can’t get through.
access-make-private = Make it private…
access-private-title = Make this relay private?
access-private-does = Your groups and phones keep working, and you can allow other groups at any time.
access-private-do = Make it private
access-private-done = The relay is now private.
access-keep = { $count ->
    [one] Keep allowing 1 other device that used it in the last 30 days
   *[other] Keep allowing { $count } other devices that used it in the last 30 days
}
access-keep-about = They’ll be listed as “{ relay-kept-devices }”, and you can revoke them later.
access-keep-not = They’ll get no new messages through this relay until you allow their group.
access-open-title = Open this relay to anyone?
access-open-does = Anyone who can reach it can use it without an access token, and can fill it up.
access-open-not = Nobody can read your messages or join your groups through it.
access-open-do = Open the relay
access-loading = Loading…
access-own = Your groups
access-own-none = None of your groups use this relay.
access-own-usage = { $devices ->
    [one] 1 device
   *[other] { $devices } devices
} · { $bytes }
access-others = Other groups
access-others-none = You haven’t allowed any other groups.
access-usage = { $devices } of { $devicesMax } devices · { $bytes } of { $bytesMax }
access-since = Allowed since { $date }
access-unknown = { $count ->
    [one] 1 other device has used it in the last 30 days.
   *[other] { $count } other devices have used it in the last 30 days.
}
relay-kept-devices = Devices from before
allow-group = Allow another group
allow-about = You’ll get an access token that lets someone else’s group use this relay. It doesn’t let them into your groups.
allow-name = Who is it for?
allow-name-hint = Only you see this name, for example “Anna’s family”.
allow-create = Create token
allow-created = Access token for { $name }
allow-once = Copy the token now: it won’t be shown again. Anyone who has it can use your relay, so share it privately.
allow-how = Give both to the person who starts the group. They choose “{ relay-choice-address }” and enter them. An existing group enters them in its Relay panel.
allow-copy = Copy token
allow-no-address = The address appears here when the relay is on and this computer is on a network.
allow-done = Done
revoke = Revoke
revoke-of = Revoke: { $name }
revoke-title = Revoke access for { $name }?
revoke-does-token = Its access token stops working immediately.
revoke-does-devices = While the relay is private, it takes no new messages for that group’s devices.
revoke-not-group = The group itself continues, and can move to another relay.
revoke-not-final = You can allow it again with a new token.
revoked = Access for { $name } was revoked.

# Relays on the local network
network-title = Relays on this network
network-looking = Looking for relays on this network…
network-quiet = No relays found on this network. Guest networks often hide devices from each other; you can still use an address or a code.
network-blocked = Sealpost can’t look for relays: this computer is offline, or “Look for relays on this network” is off. You can still use an address or a code.
network-about = Relays choose their own names. Check the key with the person who runs the relay.
network-card = This network
network-announce = Announce the relay on this network
network-announce-about = Everyone on the network can see the relay under this device’s name. That lets devices find it again when this computer’s address changes.
network-announced = The relay is visible on this network.
network-find = Look for relays on this network
network-find-about = If a relay stops responding, Sealpost tries the address it announces and verifies its key there.
relay-found-at = Found at
relay-found-again = The relay has moved to { $host }. Sealpost has reconnected.

firewall-title = If other devices can’t reach it
firewall-about = Any firewall must allow TCP ports { $ports } and UDP port { $mdns } from the local network. These commands open them to other networks too:
firewall-windows-unblock = Windows, if its firewall prompt was refused
firewall-mac = On a Mac, allow incoming connections for Sealpost in the settings, under Network, Firewall. Also check that the devices are on the same network, that no VPN is in between, and that the Wi-Fi doesn’t keep its devices apart (guest networks often do).
test-relay = Test connection
test-running-all = Testing…
test-step-clock = Compare clocks
test-step-look-up = Look up name
test-step-connect = Connect to receiving port
test-step-push-port = Connect to sending port
test-step-protocol = Check version
test-step-key = Check key
test-step-push = Send a test message
test-step-receive = Receive the test message
test-step-own = Deliver to this device
test-step-web = Connect to web port
test-waiting = waiting
test-running = running…
test-ok = OK
test-failed = failed
test-skipped = skipped
test-took = { $result }, { $ms } ms
test-all-well = The relay is working.
test-proxied = The relay was reached through your proxy.
test-websocket = The relay’s own ports aren’t reachable from here, so Sealpost uses port 443.
test-private = This relay is private, so no test message is needed.
test-full-inboxes = The relay is working, but { $count ->
    [one] 1 inbox on it is full.
   *[other] { $count } inboxes on it are full.
}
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
cause-copy = Copy command
cause-commands = Terminal commands
cause-here = On this computer
cause-at-relay = On the relay’s computer, { $system ->
    [linux] Linux
    [windows] Windows
    [macos] macOS
   *[other] another system
}
cause-no-network = This computer has no route to the relay
    .action = Turn on Wi-Fi or plug in the network cable.
cause-name-unknown = The relay’s name wasn’t found
    .action = Check the name in the address, and this computer’s connection.
cause-relay-off = The relay’s computer answers, but no relay is running
    .action = Start the relay there. If it is running, check the port in its address, and whether a firewall there blocks it.
cause-wrong-port = { $door ->
    [push] The sending port is wrong
    [web] The port for phones isn’t the relay’s
   *[receive] The receiving port is wrong
}
    .action = Compare both ports with the address that the relay shows.
cause-other-program = { $program ->
    [http] A web server answers there, not a relay
    [tls] A TLS server answers there, not a relay
    [ssh] An SSH server answers there, not a relay
    [silent] Something there accepts the connection but isn’t responding
    [closes] Something there accepts the connection, then closes it: another program, or a relay at its connection limit
   *[other] Another program answers there, not a relay
}
    .action = Check the name and the port in the address. If they are right, stop the other program or give the relay another port.
cause-firewall = { $door ->
    [push] A firewall blocks the relay’s sending port
    [web] A firewall blocks the relay’s port for phones
   *[receive] A firewall blocks the relay’s receiving port
}
    .action = Open the relay’s ports on its computer.
cause-firewall-here = This computer blocks Sealpost’s connections
    .action = Allow outgoing connections for Sealpost in this computer’s firewall. On a Mac, turn Sealpost on in System Settings, under Privacy & Security, Local Network.
cause-client-isolation = The relay’s computer can’t be reached on this network
    .action = It is off or asleep, or the network isolates its devices, as guest networks do. Wake it, or use another network on both, or switch “client isolation” off in the router.
cause-no-answer-near = The relay’s computer is on this network but isn’t responding
    .action = It is off or asleep, its firewall drops connections, or the network isolates its devices. Wake it, open the relay’s ports on it, and avoid guest networks.
cause-vpn = A VPN diverts traffic meant for the relay
    .action = Turn off the VPN, or allow the local network in its settings.
cause-behind-vpn = The relay’s computer isn’t responding through the VPN
    .action = It is off, or isn’t on the network behind the VPN. Make sure that it is on; if it is near you, turn off the VPN.
cause-no-answer = The relay’s computer isn’t responding
    .action = It is off or on another network, or its router blocks the relay’s ports.
cause-key-changed = A different relay is running there, so nothing was shared with it
    .action = Ask the person who runs the relay for its current address.
cause-address-taken = Another computer or user has the relay’s last known address
    .action = Check that Sealpost is open on the relay’s computer. This device keeps looking for it.
cause-not-started = This computer’s relay couldn’t start
    .action = The Relay panel says why.
cause-missed = Some members don’t reach this computer’s relay
    .action = Test the relay on their computers. If this one has a firewall, open the relay’s ports in it.
cause-needs-approval = This device hasn’t tried all of the relay’s addresses
    .action = Approve them in the list of relays.
cause-not-found = The relay wasn’t found, and has stated no address
    .action = Check that Sealpost is open and up to date on its computer.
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
    .action = The person who runs it has to make room. Your messages will wait here until then.
cause-relay-busy = The relay is busy right now
    .action = Wait a minute; Sealpost keeps trying.
cause-relay-fault = The relay took a message and didn’t deliver it
    .action = Test again. If this continues, the person who runs the relay can see why in its log.
cause-cut-off = The connection was cut along the way
    .action = Test again. If this continues, something in between is cutting connections.
cause-shared-address = The relay’s address is behind carrier-grade NAT or in a Tailscale network
    .action = With Tailscale, turn it on for both computers. Otherwise the relay needs a public IPv4 address from its provider, a VPN, or a server.
cause-web-door-off = The relay’s port for phones isn’t open
    .action = Start the relay with its port for phones. Messages are not affected.
cause-certificate = The relay’s certificate for phones isn’t trusted
    .action = The person who runs the relay has to renew it. Check this computer’s clock, too.
relay-test-failed = This step did not succeed
    .action = Check the address, and try again in a moment.
relay-test-name-not-found = This name wasn’t found
    .action = Check the name in the address, and this computer’s connection.
relay-test-refused = Nothing is listening there
    .action = Start the relay, or check the port in its address.
relay-test-no-answer = There was no response
    .action = It is off, on another network, or a firewall is in the way.
relay-test-something-else = The program there isn’t a relay
    .action = Check the port; another program is listening there.
relay-test-wrong-key = A different relay is running there, so nothing was shared with it
    .action = Ask the person who runs the relay for its current address.
relay-test-unavailable = The relay is unavailable right now
    .action = The person who runs it can see why, often a full disk.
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
    .action = The person who runs it can see why, often a full disk.
relay-test-refused-internal-error = The relay had an internal error
    .action = The person who runs it can see why in its log.
relay-test-not-delivered = The relay took a message and didn’t deliver it
    .action = Check that both of its ports lead to the same relay.
relay-test-clock-off = The clocks differ
    .action = Check the clocks of both computers.
relay-test-certificate = The certificate is not trusted
    .action = The person who runs the relay has to renew it.

## Phones

phones-title = Phones
phones-open-count = Phones, { $count ->
    [one] 1 needs attention
   *[other] { $count } need attention
}
phones-list = Paired phones
phones-none = No phones yet
phones-none-about = A phone doesn’t need an app. Scan a QR code with its camera, then read and write in its browser, through this computer.
phone-pair = Add a phone
phone-pair-again = Pair again
phone-page = Open on a phone
    .about = Scan this with a paired phone to get back to its messages. It only opens the page, pairs nobody, and works for as long as this address does.
    .for = For { $names }
    .label = QR code that opens the page
    .unpaired = It has no page to open. Pair it again.
    .icon = If you paired an icon on the Home Screen of an iPhone, open that icon instead.
phone-which = Which phone is this?
    .new = A new phone
    .known = The same as “{ $name }” ({ $contact })
    .about = If it was paired before, choose it here, so that it keeps its name and settings.
    .again = It keeps the name, groups, permissions and ntfy topic of { $name }, whose previous pairing ends.
clipboard-asks-again = A phone’s messages are no longer copied to the clipboard, because its name may fit more than one phone. Which one did you mean?
    .choose = Choose in Settings
    .none = None
phone-pair-without-https = Pair without HTTPS
phones-relay-off = Phones connect through the relay on this computer, which is off.
phones-relay-failed = Phones connect through the relay on this computer, which couldn’t start.
phones-start-relay = Turn on the relay
phones-no-network = This computer isn’t on a network that a phone can reach. Connect both to the same Wi-Fi.
phones-on = Let phones connect
phones-on-about = While the relay is on, phones on this network connect on port { $port }. A firewall must allow that port.
phones-off-about = Phones can’t reach this computer, and their messages wait. This doesn’t stop a phone that uses a server: unpair that one.
phones-anew = Reset phones
phones-anew-title = Reset all phones?
phones-anew-does-pair = All phones are unpaired. You can pair them again right away.
phones-anew-does-drop = Messages from phones that haven’t reached their group yet are lost.
phones-anew-not-groups = Your groups and their messages stay as they are.
phones-new-port = Use another port
phones-new-port-title = Use another port for phones?
phones-new-port-does-move = Phones will connect to this computer on a different port.
phones-new-port-does-pair = Every phone has to be paired again: its browser treats a new port as a new, empty page.
phones-new-port-does-forward = Your HTTPS front end has to forward to the new port. Phones without HTTPS have to be paired again.
phones-new-port-not-groups = Your groups and the relay’s own ports stay as they are.
phones-https = HTTPS address for phones
phones-https-about = Optional. A front end such as Caddy or Tailscale must forward this address to port { $port } of this computer. It is checked when you add a phone.
phones-https-about-no-port = Optional. A front end such as Caddy or Tailscale must forward this address to this computer. Save it to see the port.
phones-https-waiting = The front end’s certificate may be on its way. Waiting for up to a minute…
phones-https-change = Change the address
phones-https-change-title = Change the HTTPS address?
phones-https-remove-title = Remove the HTTPS address?
phones-https-does-pair = { $count ->
    [one] 1 phone uses the current address, and has to be paired again.
   *[other] { $count } phones use the current address, and have to be paired again.
}
phones-setting-remove = Remove
phones-push-services = Push services
phones-push-services-label = Allowed services, one per line
phones-push-services-about = A phone’s browser chooses its push service. This computer contacts only those listed here.
phones-push-services-default = Restore the defaults

phone-unnamed = A phone
phone-pairing-title = Scan with your phone’s camera
phone-network = Only pair on a network you trust.
phone-network-about = The phone loads its page unencrypted (http), so anyone who can tamper with this network could replace the page and read your messages.
phone-how = The phone needs no app, but must be on this network. Open the link that its camera shows, not in a private tab.
phone-how-server = The phone needs no app, and works on any network. Open the link that its camera shows.
phone-how-https = The phone needs no app, and works wherever it can reach your HTTPS address. Open the link that its camera shows.
phone-route = The phone connects to
phone-route-address = This computer’s address
phone-route-name = Its name (survives address changes)
phone-route-server = { $host } (from anywhere)
phone-route-https = { $host } (your HTTPS address)
phone-name-caution = The name keeps working when the address changes, but it is less safe.
phone-name-caution-about = On any network where the phone opens this page, a device that answers to the name can take the page’s key and read along. The page also loads unencrypted (http).
phone-server-caution = Only pair through a server you trust.
phone-server-caution-about = { $host } delivers the page, so whoever runs it could replace the page and read what the phone sees. At first the phone sees only the groups on that server.
phone-through-server = Connects through { $host }
phone-code-used = This code has been used
phone-contacted = A phone scanned the code. Six digits will appear in a moment…
phone-compare = Does { $name } show the same six digits?
phone-compare-why = If they don’t match, or your phone shows no digits, someone else has used the code.
phone-digits-spoken = Compare the digits with those on { $name }: { $digits }
phone-finishing-title = Pairing { $name }
phone-finishing = Waiting for the phone…
phone-finishing-about = Keep its page open. You may need to confirm the digits there too.

phone-closed-paired = The phone is paired
    .about = It sees the groups that you chose.
phone-closed-expired = The code expired after five minutes
    .about = Get a new one when you have the phone ready.
phone-closed-cancelled = This code is no longer valid
    .about = No phone was paired with it.
phone-closed-declined = The phone wasn’t added
    .about = The digits didn’t match. If it was your phone, try again. If they still don’t match, someone on this network is interfering: use a different network.
phone-closed-two-devices = Two devices used this code
    .about = Neither was added. Show the next code only to your phone.
phone-closed-mismatch = The phone couldn’t be verified
    .about = It wasn’t added. Try again. If it happens again, someone on this network may be interfering.
phone-closed-failed = The pairing couldn’t be saved
    .about = No phone was paired. Check the relay on this computer, then pair again.
phone-closed-phone-gave-up = Pairing was cancelled on the phone
    .about = No phone was added.
phone-closed-door-closed = Phones can’t connect any more
    .about = The relay or “Let phones connect” was turned off, so the code no longer works.
phone-closed-address-changed = This computer’s address has changed
    .about = The code has the old address, so it no longer works. Pair again for a new one.

phone-contact = Active { $ago }
phone-contact-none = Not active yet
phone-waiting = { $count ->
    [one] 1 item waiting
   *[other] { $count } items waiting
}
phone-unconfirmed = The relay lost its data for this phone, and nothing has come from the phone since { $date }. It may have been unpaired there. Open its page; if it asks to be paired, pair it again.
phone-never-came = Pairing was interrupted on this computer, and the phone hasn’t connected. If it doesn’t within ten minutes, this entry disappears. If its page asks to be paired, pair it again.
phone-lost = The relay no longer stores anything for this phone. Pair it again, or unpair it.
phone-unpaired-there = It was unpaired on the phone, or comes from a backup. Pair it again to use it.
phone-broken = This phone was disconnected because its data couldn’t be verified. Pair it again.
phone-address-gone = It was paired at { $address }, which is no longer this computer’s address. The phone’s browser treats a new address as a new, empty page: pair the phone again, or give this computer its old address back.
phone-name-gone = It was paired with this computer’s name, which isn’t announced now. Turn on “Announce the relay on this network” under “{ network-card }” in the Relay panel.
phone-server-unreachable = The server for this phone can’t be reached
    .why = It is off, or this computer is offline. Messages wait on both sides.
    .action = Sealpost keeps trying.
phone-behind = There is a backlog from this phone
    .why = Sealpost won’t fetch more until it has caught up. The rest waits on the relay; nothing is lost.
    .action = Leave Sealpost open. If this continues, restart it.
phone-full = This phone hasn’t connected for a long time
    .why = Its space on the relay is full, so new messages wait here. Nothing is lost.
    .action = Open the page on the phone to receive them.
phone-misbehaves = The relay is responding incorrectly
    .why = It’s faulty, or another program is responding in its place. New messages wait here.
    .action = Turn the relay off and on again.
phone-misconfigured = The relay doesn’t recognise the address this app uses
    .why = It only accepts requests for its configured names. New messages wait here.
    .action = Switch “Let phones connect” off and on again. If that doesn’t help, restart Sealpost.
phone-newer = The page on the phone is newer than this app
    .why = Some of what it wrote is in a format this app doesn’t know, and was skipped.
    .action = Update Sealpost, then write anything missing again on the phone.
phone-refused = The relay refuses this app’s requests for this phone
    .why = The two have different versions, or one of them is faulty. New messages wait here.
    .action = Turn the relay off and on again. If that doesn’t help, pair the phone again.
phone-storage = This computer can’t save data for this phone
    .why = Its disk is full or can’t be written to. What the phone wrote waits on the relay; nothing is lost.
    .action = Free some space on this computer.
phone-wrong-token = This phone’s storage on the relay has been taken over
    .why = The relay says it belongs to someone else, which means the relay’s data was changed or replaced. No messages can get through.
    .action = Pair the phone again on a network you trust.
phone-passed-over = { $count ->
    [one] 1 item from this phone couldn’t be read and was skipped
   *[other] { $count } items from this phone couldn’t be read and were skipped
}
    .why = Most recently on { $date }. The data was damaged in transit or didn’t come from the phone; anyone who can alter the relay’s data can cause this. Other messages still arrive.
    .action = If something you wrote on the phone is missing here, write it again. If this continues, pair the phone again on a network you trust.
phone-understood = Got it
phone-rename = Rename { $name }
phone-name = Phone name
phone-name-hint = Everyone in a group sees this name next to messages from this phone.
phone-sees = { $count ->
    [0] Sees no groups
    [one] Sees 1 group
   *[other] Sees { $count } groups
}
phone-sees-title = Groups that { $name } sees
phone-will-see = { $count ->
    [0] The phone will see no groups
    [one] The phone will see 1 group
   *[other] The phone will see { $count } groups
}
phone-sees-newcomer = Groups to show on the phone
phone-sees-later = Also show future groups
phone-sees-about = If you untick a group, the phone forgets it the next time it connects.
phone-sees-before = The phone shows it once this computer has joined.
phone-sees-no-groups = There are no groups yet.
phone-unpair = Unpair
phone-dismiss = Remove from list
phone-unpair-title = Unpair { $name }?
phone-unpair-does-key = Its key on this computer and its data on the relay are deleted.
phone-unpair-does-page = Its page forgets your groups the next time it connects.
phone-unpair-does-waiting = Anything written on it that hasn’t arrived here is lost.
phone-unpair-not-messages = The messages in your groups stay, including those written on it.
phone-unpair-not-seen = Until its page connects again, the phone still shows the messages it has.
phone-unpaired-spoken = { $name } was unpaired
phone-https-adds = An HTTPS address, set in Phones, adds notifications, sharing and offline reading.
phone-https-caution = Only use an address that you control.
phone-https-caution-about = Whoever controls { $host } or its front end could replace the page and read what the phone sees.
phone-notify-on = Notifications are on
phone-notify-off = Notifications are off
phone-notify-failing = Notifications need attention
phone-notify-gone = The push service ended this phone’s subscription. Open the page on the phone, and check that notifications are on.
phone-notify-not-allowed = This phone’s push service isn’t allowed. A test shows its name. If you trust it, add it under “Push services” below.
phone-notify-rate-limited = The service asked this computer to slow down. Notifications resume by themselves.
phone-notify-unreachable = The service couldn’t be reached for the last notification. Check this computer’s connection and proxy.
phone-notify-refused = The last notification failed. Turn notifications off and on again on the phone, or check the ntfy topic.
phone-notify-push-answer = The push service answered with status { $answer }.
phone-notify-ntfy-answer = The ntfy server answered with status { $answer }.
phone-notify-test = Send a test
phone-notify-testing = Sending…
phone-notify-accepted = The service accepted it. Check the phone.
phone-push-on = The phone’s browser shows them. Choose what they say under “This phone” on its page.
phone-push-off = Turn them on under “This phone” on its page, or use the ntfy app.
phone-push-needs-https = Without HTTPS, the phone’s browser can’t show notifications, but the ntfy app can.
phone-ntfy = ntfy topic (optional)
phone-ntfy-about = Subscribe to this topic in the ntfy app. It gets only “New message” and the page’s address. Anyone who guesses it can read it and post to it, so use a random one.
phone-ntfy-suggest = Make a random topic

## Keychain and passphrase

locked-title = Sealpost is locked
locked-about = Your groups stay closed until you unlock it. Meanwhile, messages for this device wait on the relay.
locked-unlock = Unlock
keychain-missing = There is no keychain on this computer
    .why = Sealpost keeps its keys in the system keychain, but none is available.
    .action = Start the keychain service (on Linux, GNOME Keyring or KWallet). Sealpost then continues by itself.
keychain-locked = The keychain is locked
    .why = Sealpost’s keys are in it, and it didn’t open.
    .action = Unlock it with its password, usually the one you log in with. Sealpost then continues by itself.
keychain-dismissed = The keychain’s password prompt was closed
    .why = Without the keychain, Sealpost can’t access its keys.
    .action = Try again and enter the password.
keychain-trying = Checking the keychain…
keychain-still = Tried again at { $time }, with the same result.
keychain-use-passphrase = Use a passphrase instead
keychain-data-safe = Your groups and messages are untouched, and stay closed until the keys are back.
passphrase-title = Unlock Sealpost
passphrase-about = This profile’s keys are in a file protected by your passphrase.
passphrase-lost = Forgot your passphrase, or is the key file damaged?
passphrase-lost-about = This profile opens only with its passphrase and its key file. If one is lost, quit Sealpost, rename the profile folder and start Sealpost again: then you can restore a backup or start afresh.
passphrase-label = Passphrase
passphrase-again = Repeat passphrase
passphrase-show = Show passphrase
passphrase-differs = The passphrases don’t match.
passphrase-strength-short = Too short.
passphrase-strength-weak = Easy to guess. Use several unrelated words.
passphrase-strength-fair = Fair. Add one more word.
passphrase-strength-good = Good.
passphrase-unlock = Unlock
passphrase-choose = Use this passphrase
passphrase-choose-title = Keep the keys in a protected file
passphrase-choose-about = You will type this passphrase each time Sealpost starts. Nobody can recover it for you: if you forget it, everything stored here stays locked.
passphrase-busy = One moment…
passphrase-current = Current passphrase
passphrase-new = New passphrase
passphrase-change = Change passphrase
passphrase-changed = Passphrase changed.
passphrase-remove = Use the keychain instead
passphrase-remove-about = The keys move to the system keychain, and the protected file is deleted. You won’t be asked for the passphrase again.
passphrase-removed = The keys are in the keychain now.

## Search

search-title = Search
search-label = Search messages, senders and groups
search-begin = What are you looking for?
search-about = Search all groups on this device by text, file name, sender or group name. Nothing leaves this computer.
search-busy = Searching…
search-nothing = No results for “{ $text }”
search-nothing-about = Try a shorter search. Messages from before this device joined a group aren’t included.
search-found = { $count ->
    [one] 1 message found
   *[other] { $count } messages found
}

## The list of delivery issues

issues-title = Delivery issues
issues-open-count = Delivery issues: { $count }
issues-count = { $count ->
    [one] 1 delivery issue
   *[other] { $count } delivery issues
}
issues-in-group = { $count ->
    [one] There is a delivery issue in this group.
   *[other] There are { $count } delivery issues in this group.
}
issues-look = View
issues-loading = Loading…
issues-none = No delivery issues
issues-none-about = If a message can’t be delivered or read, it will be listed here with the reason.
issues-about = Newest first. An issue stays until you dismiss it. One about a device also ends with its cause.
issues-label = { $what }, in { $group }
issues-dismiss = Dismiss
issues-dismissed = Dismissed.
issues-version = Show version
issues-show = Show message

## Settings

settings-title = Settings
receipts-label = Send receipts
receipts-online = Whichever you choose, members can still tell when this device is online.
receipts-off = Off
    .about = Others aren’t shown whether their messages arrive here. Older versions of Sealpost then can’t resend one that the relay loses.
receipts-delivery = When delivered
    .about = The author learns that a message has arrived here, but not whether you’ve read it.
receipts-read = When delivered and read
    .about = The author learns that a message has arrived here, and when you’ve read it.
settings-notifications = Notifications
notify-label = Notifications show
notify-nothing = No details
    .about = Only that something is new.
notify-who = Sender only
    .about = The sender and the group, but not the message.
notify-text = Sender and message
    .about = Anyone who sees your screen can read it, and some systems store it.
mute-hour = Mute for an hour
mute-tomorrow = Mute until tomorrow
muted-until = Muted until { $when }
unmute = Unmute
settings-start = Startup
start-at-login = Start when I log in
start-hidden = Start without a window
start-hidden-tray = Sealpost starts in the tray.
start-hidden-no-tray = This desktop has no tray, so Sealpost runs in the background without an icon. Start Sealpost again to open its window.
start-relay = Start the relay with Sealpost
settings-look = Appearance and language
theme-label = Theme
theme-light = Light
theme-dark = Dark
zoom-label = Zoom
zoom-percent = { $percent }%
language-label = Language
settings-proxy = Proxy
settings-clipboard = Clipboard
clipboard-group = Send the clipboard to
    .about = For the shortcut below, and for the command “sealpost-app --send-clipboard”.
clipboard-group-only = My only group
clipboard-group-ask = Ask each time
clipboard-shortcut = Shortcut in any program
    .set = Set a shortcut…
    .press = Press keys like Ctrl+Alt+C
    .remove = Remove
clipboard-senders = Copy new messages from
    .about = A device’s new text or image replaces this clipboard, with a notification. Choose only devices that you trust with what you paste.
proxy-label = Proxy address
proxy-about = SOCKS5, HTTP or HTTPS. For Tor, enter socks5://127.0.0.1:9050.
proxy-use = Use proxy
proxy-remove = Remove
proxy-none = Sealpost connects directly.
proxy-in-use = Connections to relays on other computers go through { $url }.
proxy-of-environment = The environment sets the proxy { $url }.
proxy-of-environment-invalid = The environment sets an invalid proxy, so Sealpost can’t connect.
settings-keys = Keys and lock
keys-in-keychain = This profile’s keys are in the system keychain.
keys-in-passphrase = This profile’s keys are in a file protected by your passphrase.
keys-in-file = This profile’s keys are in a file with no passphrase. Only your user account on this computer can read it.
lock-label = Lock Sealpost
lock-never = Only manually
lock-with-system = When the screen is locked
lock-after = { $count ->
    [one] After 1 minute of inactivity
   *[other] After { $count } minutes of inactivity
}
lock-about = Unlocking needs the passphrase. While Sealpost is locked, messages wait on the relay, and its phones get nothing new.
lock-about-keychain = The keys are in the keychain, so whoever can open the keychain can unlock Sealpost too. While Sealpost is locked, messages wait on the relay, and its phones get nothing new.
lock-now = Lock now
settings-data = Data
data-directory = Profile folder
data-profile = Profile name: { $profile }
backup-about = A backup contains all of this profile’s groups and messages, encrypted with its own passphrase.
backup-make = Back up…
backup-title = Create a backup
backup-holds = It contains your groups, messages, settings and the names of your phones. It contains no keys, so nobody can use it to impersonate you.
backup-with-files = Include files and photos
backup-passphrase = Choose a passphrase for this backup. Without it, nobody can open the backup, not even you.
backup-choose-place = Choose where to save it…
backup-working = Saving the backup…
backup-done = Backup saved.
backup-done-where = Saved to
backup-groups = { $count ->
    [one] 1 group
   *[other] { $count } groups
}
backup-messages = { $count ->
    [one] 1 message
   *[other] { $count } messages
}
backup-counts = The file contains { $groups } with { $messages }.
backup-files = It includes { $size } of files and photos.
backup-missing = { $count ->
    [one] The files of 1 message aren’t included
   *[other] The files of { $count } messages aren’t included
}
backup-missing-why = They aren’t on this device, have changed or were cancelled.
backup-missing-files = { $names } in { $group }
backup-left-out = { $count ->
    [one] 1 group can’t be opened and wasn’t included.
   *[other] { $count } groups can’t be opened and weren’t included.
}
backup-kept = { $reason ->
    [passphrase] This passphrase doesn’t open the earlier backup of that name.
    [unreadable] The earlier backup of that name can’t be read.
    [groups] The earlier backup of that name has a group that this one lacks.
    [messages] The earlier backup of that name has messages that this one lacks.
    [phones] The earlier backup of that name has your phones, whose data here is damaged.
   *[files] The earlier backup of that name has files that this one lacks.
} It was kept as:
check = Check for damage…
check-title = Check for damage
check-working = Checking every file…
check-fine = No file in use is damaged.
check-state = { $state ->
    [damaged] Damaged or missing
    [setAside] Set aside
    [repaired] Repaired from its second copy
    [kept] Set aside earlier
   *[foreign] Ignored, because Sealpost didn’t write it
}
check-remedy = Quit and put good copies back if you have any. Otherwise continue without these files, which are only renamed, and restore a backup.
check-set-aside = Continue without them
separate = Make this copy separate…
separate-title = Make this copy a device of its own?
separate-warning = Do this on one copy only. The other one stays in your groups.
separate-does-keys = This copy erases the keys that both have, its phones and its relay’s data.
separate-does-unsent = Messages that still wait on it are withdrawn.
separate-does-join = You can then join its groups again, and pair phones with it.
separate-not-history = Its messages and files stay.
separate-not-sent = No other device is told, and the other copy isn’t affected.
separate-do = Make it separate
status-short-separated = Separated
status-separated = This copy was made a device of its own
ended-about-separated = You can read its messages. Join again to send and receive.
backup-cancelled = No backup was saved.
export = Export messages…
export-title = Export messages
export-does = All readable messages are saved in one text file, including those from groups that can no longer be opened.
export-clear = The file isn’t encrypted: anyone who has it can read it.
export-working = Exporting messages…
export-done = Messages exported.
export-damaged = { $count ->
    [one] 1 group is damaged, so some or all of its messages are missing.
   *[other] { $count } groups are damaged, so some or all of their messages are missing.
}
export-cancelled = No messages were exported.
data-progress = { $done } of { $total } messages
restore = Restore a backup…
restore-title = Restore a backup
restore-first = Have a backup?
restore-does = The backup’s groups and messages are added alongside your current ones. Nothing already here changes.
restore-keys = Backups contain no keys. A group that had only this computer goes on, once you pair its phones again. Any other is read-only until you choose “Join again”.
restore-choose = Choose a backup…
restore-choose-other = Choose another file…
restore-chosen = Backup file
restore-go = Restore
restore-working = Restoring the backup…
restore-done = Restored { $groups } with { $messages }.
restore-phones = Pair these phones again, in Phones: { $names }.
restore-cancelled = Nothing was restored.
settings-help = Help
bundle-title = Support bundle
bundle-about = This is everything the file will contain. It includes no messages, names, keys or addresses.
bundle-making = Collecting…
bundle-save = Save
bundle-saved = Saved

## Shortcuts

shortcuts-title = Keyboard shortcuts
shortcut-search = Search
shortcut-group-before = Previous group
shortcut-group-after = Next group
shortcut-group-add = Add a group
shortcut-members = Members
shortcut-relay = Relay
shortcut-issues = Delivery issues
shortcut-phones = Phones
shortcut-settings = Settings
shortcut-lock = Lock
shortcut-zoom-in = Zoom in
shortcut-zoom-out = Zoom out
shortcut-zoom-usual = Reset zoom
shortcut-quit = Quit Sealpost
shortcut-sheet = Show shortcuts
shortcut-send = Send message
shortcut-break = New line
shortcut-edit = Edit your last message
shortcut-messages = Select a message, then move with ↑ and ↓
shortcut-message-menu = Actions for the selected message
shortcut-close = Back to the conversation
shortcut-next = Next control

## About

about-title = About Sealpost
about-what = Sealpost carries messages between your own devices and small groups.
travel-label = How a message travels
travel-seal = Encrypted on your device
    .about = Only the devices in the group can decrypt it.
travel-wait = Held by the relay
    .about = The relay sees neither text nor names, and keeps it for devices that are offline.
travel-open = Decrypted on arrival
    .about = Each device in the group downloads its own copy.
about-states = A message’s status shows only what Sealpost knows for certain: only on this computer, on relay, delivered, or failed and why.
about-licence = Free software, under the MIT or the Apache 2.0 licence.
version-app = Sealpost
version-transport = Transport
version-end-to-end = End-to-End

## Tray

tray-show = Show Sealpost
tray-relay = Relay on this computer
tray-pair = Add a device…
tray-open-on-phone = Open on a phone…
tray-issues =
    { $count ->
        [0] Delivery issues
       *[other] Delivery issues ({ $count })
    }
tray-mute = Mute notifications
running-in-background = Sealpost is still running
    .about = Messages and files keep arriving. Start Sealpost again to open its window.
keep-awake-reason = Transferring files
start-failed = Sealpost couldn’t start
start-failed-log = If you report this, attach { $file }. It identifies nobody.
already-running = Sealpost is already running but isn’t responding
    .about = Stop it, for example by logging out, then start Sealpost again.
page-lost = The window can’t be shown
    .about = The part of the system that draws it keeps failing. Messages keep arriving. Quit Sealpost and start it again; restart the computer if this happens again.
tray-quit = Quit
tray-hidden = Sealpost is still running in the tray
    .about = You’ll keep receiving messages. To stop Sealpost, choose “Quit” from its tray menu.
tray-status-ready = Connected
tray-status-waiting = No connection
tray-status-closed = Starting…
tray-status-attention = Open Sealpost to continue
tray-status-no-group = No groups yet
tray-status-partly = { $connected } of { $groups } groups connected
tray-minutes-ago = { $count ->
    [one] 1 minute ago
   *[other] { $count } minutes ago
}
tray-hours-ago = { $count ->
    [one] 1 hour ago
   *[other] { $count } hours ago
}
tray-days-ago = { $count ->
    [one] 1 day ago
   *[other] { $count } days ago
}
tray-send-clipboard = Send clipboard
tray-send-file = Send file…
tray-send-clipboard-to = Send clipboard to
tray-send-file-to = Send file to

## Errors: groups and pairing

error-internal = Something went wrong in Sealpost
    .why = This is a bug in the app.
    .action = Try again. If this continues, restart Sealpost.
error-closed = Sealpost is closing
    .why = It is finishing up and can’t start anything new.
    .action = Start it again.
error-api-unavailable = Sealpost can’t serve other programs
    .why = Its local socket can’t be used.
    .action = Start Sealpost again.
error-api-unavailable-outdated-daemon = The running Sealpost has to be restarted
    .why = The app, daemon or command that has this profile open is an older version than this program.
    .action = Quit it and start it again, then try again. Nothing was changed.
error-group-ambiguous = It isn’t clear which group is meant
    .why = More than one group fits.
    .action = Choose one of them.
error-invalid-request = The request wasn’t understood
    .why = It may come from another version of Sealpost.
    .action = Update both programs to the same version, then restart them.
error-invalid-request-unknown-parameter = The request has an unknown parameter
    .why = This call has no parameter “{ $name }”, so nothing was done.
    .action = Correct its name or leave it out. If it is from a newer version, update Sealpost and restart it.
error-invalid-request-push-host = “{ $entry }” isn’t the name of a push service
    .why = An entry is a server’s name with an optional port, without https:// or a path.
    .action = Write it like push.example, *.push.example or push.example:8443.
error-invalid-request-phone-name-taken = Another phone has this name
    .why = The members of your groups tell your phones apart by their names.
    .action = Choose a different name, or rename the other phone first.
error-invalid-request-phone-name-shared = Two phones have this name
    .why = Their messages can’t be told apart.
    .action = Rename one of them on its computer, or update Sealpost there.
error-invalid-request-ntfy-topic = This isn’t the address of an ntfy topic
    .why = It needs a server and a topic of up to 64 letters, digits, hyphens and underscores.
    .action = Write it like https://ntfy.sh/TOPIC, with a topic that nobody can guess.
error-link-problem = The link to the other device doesn’t work
    .why = It has ended, or its relay refuses it.
    .action = Pair the device again.
error-locked = Sealpost is locked
    .why = The app has this profile open, and shares nothing while it is locked.
    .action = Unlock the app and try again.
error-passphrase-needed = A passphrase is needed
    .why = This profile’s keys are protected by one.
    .action = Enter it and try again.
error-profile-missing = This profile doesn’t exist
    .why = None of this name was created in the data folder.
    .action = Check the profile’s name.
error-relay-test-failed = The relay test failed
    .why = One of its steps didn’t succeed.
    .action = Follow the advice for that step.
error-relay-unreachable = The relay can’t be reached
    .why = It is off, or the network is in the way.
    .action = Test the relay to find the cause.
error-wormhole-problem = The wormhole can’t be used
    .why = It has ended or stopped, or its relay refuses it.
    .action = Create a new one.
error-wormhole-problem-ended-wrong-code = { error-code-wrong }
    .why = { error-code-wrong.why }
    .action = { error-code-wrong.action }
error-wormhole-problem-ended-crowded = { error-code-crowded }
    .why = { error-code-crowded.why }
    .action = { error-code-crowded.action }
error-already-in-group = This device is already in this group
    .why = It has joined, or has asked to join.
    .action = Look for the group in your list.
error-group-full = The group is full
    .why = A group holds at most { $max } devices.
    .action = Remove a device that is no longer used, then try again.
error-group-worn-out = The group can’t accept any more devices
    .why = It has reached the limit of { $max } removed devices.
    .action = Start a new group and add the devices there.
error-removed-before = This device was removed from the group earlier
    .why = A group never accepts a removed device’s keys again.
    .action = On that device, cancel joining and try again with a new code, which gives it new keys.
error-keys-mismatch = This device can’t join with its current keys
    .why = One of them belongs to a member of the group.
    .action = On that device, cancel joining and try again with a new code, which gives it new keys.
error-not-listed = The group doesn’t list this device at the moment
    .why = Devices made changes at the same time, and the changes haven’t been merged yet.
    .action = Wait until the other devices have been online, then try again.
error-manifest-awaited = A group update hasn’t arrived yet
    .why = This change depends on one from another device that is still on its way.
    .action = Wait a moment and try again. If you wanted to leave, Sealpost will do that automatically.
error-versions-exhausted = This group’s members can no longer be changed
    .why = It has reached the limit on membership changes.
    .action = Start a new group and add the devices there.
error-group-unknown = This group is no longer on this device
    .why = It was left or deleted.
    .action = Choose another group in the list.
error-not-member = This device isn’t in the group
    .why = It has left, was removed, or hasn’t been accepted yet.
    .action = Ask a member for a code to join.
error-pairing-closed = This invitation is no longer valid
    .why = It expired, was used, or ended when you left its page.
    .action = Get a new code.
error-request-unknown = That device is no longer waiting to join
    .why = Its request was cancelled or already answered.
    .action = Give it a new code.
error-name-empty = The name is empty
    .why = A name needs at least one visible character.
    .action = Enter a name.
error-backup-too-many-groups = There are more groups than a backup holds
    .why = It holds up to { $max } groups.
    .action = Delete restored groups that you don’t need. Nothing was written.
error-clipboard-unavailable = That couldn’t be copied
    .why = The system clipboard isn’t available.
    .action = Try again. You can also copy a text by selecting it, and save a file instead.
error-clipboard-unavailable-shortcut-taken = The shortcut for the clipboard can’t be used
    .why = Another program or the system has these keys.
    .action = Choose other keys in Settings.
error-clipboard-unavailable-shortcut-unsupported = This desktop keeps its shortcuts to itself
    .why = On Wayland, a program can’t listen for keys while another one is in front.
    .action = In the system’s keyboard settings, add a shortcut for the command “sealpost-app --send-clipboard”.
error-clipboard-empty = There’s nothing to paste
    .why = The clipboard holds no text, image or file.
    .action = Copy it again.
error-input-refused = That’s too much text
    .why = The text has { $count } characters, which is more than fits here.
    .action = Paste a shorter part. What was already there is unchanged.
error-input-refused-file = There’s no group to send files to
    .why = Sealpost is locked, or this device isn’t in a group.
    .action = Unlock it, or start or join a group. An invitation’s QR code goes on the “Join a group” page.

## Errors: the code that was entered

error-invitation-invalid = This isn’t an invitation
    .why = It can’t be read as one.
    .action = Copy the whole link again, from trueseal:// to its end.
error-invitation-invalid-length = This is too long for an invitation
    .why = An invitation has a few hundred characters; more than that was pasted.
    .action = Copy only the link, from trueseal:// to its end.
error-invitation-invalid-empty = There is no code yet
    .why = What you pasted is blank.
    .action = Copy the link on the other device and paste it here.
error-invitation-invalid-scheme = This isn’t a code or an invitation link
    .why = A short code starts with a number, and a link starts with trueseal://.
    .action = Type the code or copy the link shown on the other computer.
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
    .action = Send the link another way, for example as plain text, or use the QR code.
error-invitation-invalid-token = The last part of this link is damaged
    .why = The part after # is incomplete or was changed, even if only by one letter.
    .action = Copy the whole link again, to its very end.
error-invitation-invalid-wrapped = This link is broken over several lines
    .why = An email program has inserted extra characters.
    .action = Remove everything that doesn’t belong to the link, or use the QR code.
error-invitation-invalid-upstream = This is a TrueSeal pairing token
    .why = Sealpost can use a TrueSeal relay, but its groups are in Sealpost’s own format, so it can’t pair with TrueSeal’s apps.
    .action = Ask for an invitation from a device that runs Sealpost.
error-invitation-is-own = This code came from this device
    .why = A code lets another device in; it doesn’t work on the device that made it.
    .action = Use it on the other device, or enter the code that the other device shows.
error-image-holds-no-code = There’s no QR code in this image
    .why = It may be blurred, cut off or too small.
    .action = Use an image of the whole code with its white border, or paste the link.
error-image-unreadable = This image can’t be opened
    .why = It isn’t a PNG or JPEG file, or it’s damaged or larger than 16 MB.
    .action = Save it as PNG or JPEG, or paste the link.

## Errors: the relay

error-relay-address-invalid = This is not a relay address
    .why = It can’t be read as one.
    .action = Copy it again from the person who runs the relay; it begins with trueseal://.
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
    .action = Copy it again from the person who runs the relay.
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
error-access-token-needed = This relay is private
    .why = It only serves groups that have an access token.
    .action = Ask the person who runs it for one. They create it with “sealpost-relay token new NAME”, or in the app’s Relay panel.
error-access-token-invalid = This isn’t an access token
    .why = An access token starts with spa1_.
    .action = Copy the whole token again, or ask the person who runs the relay for a new one.
error-access-token-invalid-damaged = This access token is damaged
    .why = It is incomplete or was changed.
    .action = Copy the whole token again, or ask the person who runs the relay for a new one.
error-access-token-unknown = The relay doesn’t know this access token
    .why = It was revoked, or belongs to another relay.
    .action = Ask the person who runs the relay for a new one.
error-token-name-invalid = This name can’t be used
    .why = A name needs 1 to { $max } bytes of visible text.
    .action = Choose another name.
error-token-name-taken = This name is already in use
    .why = Another group on this relay has it.
    .action = Choose another name, or revoke that group first.
error-token-name-unknown = No group with this name is allowed on the relay
    .why = It may have been revoked already.
    .action = Check the list of allowed groups.
error-relay-needed = This code has no relay address
    .why = It is the bare code without the address of a relay.
    .action = Type the relay’s address below it, or ask for the whole link.
error-relay-needed-not-listed = The group has no such relay
    .why = None of its relays has that name, address or key.
    .action = Choose one from the group’s list of relays.
error-relay-needed-ambiguous = More than one relay matches
    .why = Several of the group’s relays have that name.
    .action = Give the relay’s address or key instead.
error-relay-needed-no-address = This relay’s address isn’t known
    .why = It hasn’t been found on this network.
    .action = Give its whole address, which the computer that runs it shows.
error-relay-needed-last = The group’s last relay can’t be retired
    .why = Without a relay, the members can’t reach each other.
    .action = Add another relay first.
error-relay-needed-dropped = The group no longer uses this relay
    .why = It belonged to a device that was removed.
    .action = Add a server, or start the relay on this computer.
error-code-invalid = This isn’t a short code
    .why = A short code is a number and three words, like 7-velvet-cottage-abbey.
    .action = Check the code. It hasn’t been tried, so it’s still valid.
error-code-invalid-word = Word { $place } isn’t used in codes
    .why = { $near ->
        [none] No code word is similar to it.
       *[other] Did you mean “{ $near }”?
    }
    .action = Ask for the word again. The code hasn’t been tried, so it’s still valid.
error-code-invalid-word-count = This code isn’t complete
    .why = There are { $found } words after the number; there have to be three.
    .action = Type the rest. The code hasn’t been tried, so it’s still valid.
error-code-invalid-no-words = This code isn’t complete
    .why = There are no words after the number.
    .action = Type the three words. The code hasn’t been tried, so it’s still valid.
error-code-invalid-link = This link can’t be used
    .why = It is damaged, is of a newer kind, or asks for files instead of offering them.
    .action = Ask the other side to offer the files, and to tell you the code.
error-code-wrong = The code was wrong
    .why = Someone mistyped it or tried to guess it. A code allows only one attempt, so it no longer works. Nothing was shared.
    .action = Start again with a new code.
error-code-crowded = More than two devices used this code
    .why = One of them wasn’t meant to. The code is used up.
    .action = Start again with a new code, and tell it to one person only.
error-code-expired = This code has expired
    .why = Nobody used it in time.
    .action = Start again with a new code.
error-code-expired-typed = This code doesn’t work
    .why = It was already used or has expired, or its number or the computer you chose is wrong.
    .action = Check both, or get a new code on the other computer.
error-code-silent = The other device stopped responding
    .why = Its app may have been closed. The code no longer works.
    .action = Start again with a new code.
error-code-silent-unreachable = The two computers can’t connect for the files
    .why = The code was right, but no direct connection worked, and no transit relay joined them. A proxy rules out direct connections.
    .action = Use the same network, a relay with a transit port, or the public servers, and start again with a new code.
error-code-silent-connection-lost = The connection broke during the transfer
    .why = The network failed, the other program stopped, or a relay’s size limit was reached.
    .action = Start again with a new code.
error-code-cancelled = This code was cancelled
    .why = You stopped it, or Sealpost was locked.
    .action = Start again with a new code.
error-code-refused-there = The other side couldn’t use what it received
    .why = Its app rejected it. Nothing else was shared.
    .action = Update whichever app is older, then start again with a new code.
error-code-refused-there-declined = The files were declined
    .why = The recipient said no, or their program takes only texts.
    .action = Check with them, then start again with a new code.
error-code-refused-there-cancelled-by-peer = The other side cancelled the transfer
    .why = They stopped it, or their app was locked or closed.
    .action = Start again with a new code.
error-code-refused-there-failed-at-peer = The transfer failed on the other side
    .why = Their program reported an error, such as a file that it can’t read or write.
    .action = Ask what their screen shows, then start again with a new code.
error-code-refused-there-peer-disk-full = The recipient has no room for the files
    .why = The drive that they chose is too full.
    .action = Ask them to make room, then start again with a new code.
error-code-unusable = What came with this code can’t be used
    .why = The other program is a different kind or version.
    .action = Update whichever of the two programs is older, then start again with a new code.
error-code-unusable-files-damaged = The transfer was stopped because of invalid data
    .why = The data was damaged, didn’t match the offer, or held an unsafe folder entry.
    .action = Start again with a new code if you trust the other side.
error-code-unusable-wrong-digest = The recipient’s copy differs from the original
    .why = The two sides computed different checksums.
    .action = The copy shouldn’t be used. Start again with a new code.
error-code-unusable-too-large = This offer is too large
    .why = One transfer can have up to { $maxGib } GiB, and { $max } files and folders.
    .action = Split it, and use a new code for each part.
error-code-not-a-text = This is not a text
    .why = The other side offers files, but only a text was expected. The other side was told.
    .action = Ask for a text, or for a new code to receive the files with.
error-code-text-too-large = This text is too long
    .why = It exceeds the relay’s size limit.
    .action = Send it in parts. Nothing was shared.
error-code-door-closed = This code no longer works
    .why = It was for the relay on this computer, which was turned off.
    .action = Turn the relay on and get a new code.
error-code-relay-refuses = The relay refuses this code
    .why = It is full, or doesn’t accept anything that large.
    .action = Try again later.
error-code-relay-refuses-unwelcome = This relay doesn’t accept codes
    .why = The relay itself reported this.
    .action = Use another way: the link, the QR code, or another relay.
error-code-relay-invalid = This is not a relay name or address
    .why = It should look like 192.0.2.7, relay.example.org:7703 or https://relay.example.org.
    .action = Look at what the other device shows under its code, and type that.
error-code-relay-unreached = The relay can’t be reached
    .why = It isn’t responding as it should. Sealpost keeps trying.
    .action = Check that its name or address is right.
error-code-relay-unreached-name-not-found = The relay can’t be reached
    .why = Its name wasn’t found on this network. Sealpost keeps trying.
    .action = Check the name, or type its address instead.
error-code-relay-unreached-refused = The relay can’t be reached
    .why = Nothing there is listening for codes. Sealpost keeps trying.
    .action = Check that the relay is on and that its address is right. A server needs its web port turned on for codes.
error-code-relay-unreached-no-answer = The relay can’t be reached
    .why = Nothing answers at this address. Sealpost keeps trying.
    .action = Check the address, and that both devices are on the same network or the relay is on the internet.
error-code-relay-unreached-certificate = The relay can’t be reached
    .why = Its certificate isn’t trusted here. Sealpost keeps trying.
    .action = Check its name, or ask the person who runs it.
error-code-relay-unreached-busy = The relay is busy right now
    .why = It has reached its connection limit, overall or for this network. Sealpost keeps trying.
    .action = Wait a minute. If this continues, ask the person who runs the relay.
error-code-relay-unreached-something-else = The relay can’t be reached
    .why = The program there isn’t a relay that accepts codes. Sealpost keeps trying.
    .action = Check the name and the port. You need the relay’s web port.
error-interface-unknown = This network connection is gone
    .why = It was turned off or disconnected.
    .action = Choose another one.
error-invalid-request-outside-host = This isn’t an outside name or address
    .why = It must be a DNS name or IP address at which other computers can reach this one.
    .action = Write it like home.example or 203.0.113.7.
error-invalid-request-outside-ports = These ports can’t be used
    .why = The receiving and sending ports must be two different numbers from 1 to 65535.
    .action = Write them like home.example:17700,17701, or leave them out.
error-outside-needs-private = Only a private relay can be reached from outside
    .why = Anyone on the internet could fill an open relay.
    .action = Make the relay private first.
error-outside-unavailable = The relay can’t be reached from outside
    .why = The router refuses to forward its ports.
    .action = Allow port forwarding for this computer in the router’s settings.
error-outside-unavailable-no-router = The relay can’t be reached from outside
    .why = This computer isn’t on an IPv4 network with a router.
    .action = Connect it to your home network.
error-outside-unavailable-unsupported = The relay can’t be reached from outside
    .why = The router doesn’t answer requests for port forwarding.
    .action = Turn on UPnP, NAT-PMP or PCP in its settings. Or use Tailscale or WireGuard.
error-outside-unavailable-no-public-address = The relay can’t be reached from outside
    .why = The router has no public IPv4 address: it is offline, behind another router, or behind your provider’s carrier-grade NAT.
    .action = If the internet works, ask your provider for a public IPv4 address. Or use Tailscale or WireGuard, or a relay on a server.
error-outside-unavailable-double-nat = The relay can’t be reached from outside
    .why = The router is behind another router, yours or your provider’s.
    .action = Put one of them in bridge mode, or connect this computer to the outer one. Or use Tailscale or WireGuard.
error-outside-unavailable-carrier-nat = The relay can’t be reached from outside
    .why = Your provider uses carrier-grade NAT: many customers share one address, so no router setting can help.
    .action = Ask your provider for a public IPv4 address. Or use Tailscale or WireGuard, or a relay on a server.
error-path-blocked = The web server in front of the relay is in the way
    .why = It redirects to another address.
    .action = Use the relay’s own address. On a public network, sign in with a browser first.
error-path-blocked-proxy-invalid = The proxy can’t be used
    .why = Its address is invalid, and Sealpost doesn’t connect without it.
    .action = Correct https_proxy or all_proxy, for example to socks5://127.0.0.1:9050 or http://proxy.example:3128.
error-path-blocked-proxy-unreachable = The proxy can’t be used
    .why = It doesn’t answer, and Sealpost doesn’t connect without it.
    .action = Start the proxy, or check its address.
error-path-blocked-not-a-proxy = The proxy can’t be used
    .why = The program at its address is another kind of proxy, or none.
    .action = Check its port, and whether its address has to start with socks5:// or http://.
error-path-blocked-proxy-login = The proxy can’t be used
    .why = It wants a user name and a password, or other ones.
    .action = Put both in its address, as in http://user:password@proxy.example:3128.
error-path-blocked-proxy-denied = The proxy doesn’t allow this connection
    .why = Its rules forbid the relay’s address or ports.
    .action = Ask the person who runs the proxy. Most proxies allow a relay that serves port 443.
error-path-blocked-needs-https = The relay wants HTTPS
    .why = Its web server doesn’t serve plain HTTP.
    .action = Start the relay’s address with https://.
error-path-blocked-no-upgrade = The web server in front of the relay is in the way
    .why = It doesn’t pass WebSocket connections on.
    .action = Its operator has to forward the Upgrade and Connection headers, over HTTP/1.1.
error-path-blocked-bad-gateway = The relay behind the web server doesn’t answer
    .why = It is off, or the web server looks for it at the wrong port.
    .action = Try again later, or tell the person who runs it.
error-path-blocked-wrong-host = The relay doesn’t answer to this name
    .why = Its configuration doesn’t list the name, or the web server in front changes it.
    .action = Use another of its names, or tell the person who runs it.
error-path-blocked-forbidden = A web server or filter refuses the connection
    .why = It answers with status 403 in place of the relay.
    .action = Ask the relay’s operator to let Sealpost through, or try another network. If the relay isn’t behind a web server, check that it is running.
error-proxy-invalid = This isn’t the address of a proxy
    .why = Sealpost supports SOCKS5, HTTP and HTTPS proxies.
    .action = Write it like socks5://127.0.0.1:9050 or http://user:password@proxy.example:3128, with %40 for an @ in the password.
error-phone-name-unresolved = This computer’s name doesn’t work on this network
    .why = Nothing answers to it, or another device does too.
    .action = Use this computer’s address instead. A firewall may be blocking mDNS (UDP port 5353).
error-phone-server-unknown = This server doesn’t pair phones
    .why = It isn’t a group’s relay, doesn’t answer, or doesn’t serve the page for phones over HTTPS.
    .action = Try again, or pair through this computer.
error-phone-server-unknown-https-invalid = This isn’t an HTTPS address
    .why = It can have a name, a port and a path, and nothing else.
    .action = Enter it like https://home.example.org.
error-phone-server-unknown-https-plain = This address doesn’t use HTTPS
    .why = It begins with http://, where browsers allow no notifications or sharing.
    .action = Enter the front end’s https:// address. Plain HTTP works without this setting.
error-phone-server-unknown-https-name = The HTTPS address wasn’t found
    .why = This computer can’t look up its name.
    .action = Check the spelling and the DNS record. With Tailscale, turn on MagicDNS.
error-phone-server-unknown-https-connection = Nothing answers at the HTTPS address
    .why = The front end isn’t running, or this computer can’t reach it under that name.
    .action = Start the front end, check the firewall and the router, and try again.
error-phone-server-unknown-https-certificate = The certificate of the HTTPS address isn’t trusted
    .why = It has expired, is for another name, or comes from an unknown authority.
    .action = Give the front end a valid certificate. If you use your own authority, install it here and on the phone, then restart Sealpost.
error-phone-server-unknown-https-handshake = The HTTPS address offers no secure connection
    .why = The front end has no certificate for this name yet, or that port doesn’t use HTTPS.
    .action = Try again in a minute. If it still fails, check the address and the front end’s log.
error-phone-server-unknown-https-slow = The HTTPS address is slow to offer a secure connection
    .why = It accepts connections, but doesn’t answer. Its certificate may still be on its way.
    .action = Try again in a minute. If it still fails, check the address and the front end’s log.
error-phone-server-unknown-https-gateway = The front end can’t reach this computer
    .why = It answers at the HTTPS address, but with a gateway error.
    .action = Make the front end forward the address to port { NUMBER($port, useGrouping: 0) } of this computer, over plain HTTP.
error-phone-server-unknown-https-host = The front end changes the address in requests
    .why = They reach this computer under another name or port, so a phone’s would be refused.
    .action = Make it pass the name and port on unchanged. In nginx, use proxy_set_header with $http_host.
error-phone-server-unknown-https-upgrade = The front end doesn’t pass WebSocket connections on
    .why = Phones need them to show new messages at once.
    .action = Make it forward the Upgrade and Connection headers, over HTTP/1.1.
error-phone-server-unknown-https-other-relay = The HTTPS address leads to another Sealpost
    .why = The front end forwards it to another computer, profile, port or path.
    .action = Make the front end forward the address to port { NUMBER($port, useGrouping: 0) } of this computer, over plain HTTP.
error-phone-server-unknown-https-other-site = The HTTPS address doesn’t lead to Sealpost
    .why = Another website, a redirect or a login page answers there.
    .action = Make the front end forward the address to port { NUMBER($port, useGrouping: 0) } of this computer, over plain HTTP.
error-phone-port-in-use = Another program is using port { NUMBER($port, useGrouping: 0) }
    .why = Your phones use this port to reach this computer.
    .action = Stop the other program and try again. With another port, every phone has to be paired again.
error-phone-port-in-use-reserved = Port { NUMBER($port, useGrouping: 0) } can’t be used
    .why = The system reserves it.
    .action = Choose another port from 1024 to 65535.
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
    .action = Turn it on, then pair the phone.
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
    .action = Stop the other program, or choose other ports. A relay that waits for its ports starts by itself.
error-relay-port-forbidden = The relay may not use port { NUMBER($port, useGrouping: 0) }
    .why = The system reserves this port.
    .action = Allow your user account to use it, then turn the relay on again.
error-relay-data-not-writable = The relay can’t write its data
    .why = Its folder belongs to someone else, is read-only, or the disk is full.
    .action = Fix that, then turn the relay on again. Its messages are still there.
error-relay-store-unusable = The relay can’t open its data
    .why = Its files are damaged, can’t be written, or are from a newer version.
    .action = Free some space or update Sealpost, then turn the relay on again. Its data wasn’t changed.
error-relay-store-unusable-damaged = The relay’s data is damaged
    .why = Its file is missing, empty or changed.
    .action = Choose “Check for damage…” in Settings, and continue without the file. Your devices then resend their waiting messages.
error-relay-store-unusable-in-use = This relay is already running
    .why = Another program, such as “sealpost relay run”, is using its data.
    .action = Stop that program, then turn the relay on again.
error-relay-store-unusable-key = The relay can’t read its key
    .why = The file relay/keypair.hex in the profile’s folder is damaged or unreadable.
    .action = Restore it from a backup, then turn the relay on again. The other devices wouldn’t recognise a new key.

## Errors: messages

error-message-empty = There is nothing to send
    .why = The message is empty.
    .action = Write something.
error-message-too-large = This message is too long
    .why = It is { $size } bytes; the limit is { $max }.
    .action = Shorten it or split it in two. Nothing was cut off.
error-caption-too-long = The caption is too long
    .why = It has to fit into one message, together with the names of the files.
    .action = Shorten it, or send it as a message of its own.
error-file-unknown = These files are no longer here
    .why = Their message was deleted, or it holds no files.
    .action = Choose another message.
error-file-not-saved = The files can’t be saved there
    .why = The folder may be gone, read-only or someone else’s, or the name is not allowed or is taken by a folder.
    .action = Choose another folder or name.
error-file-not-saved-name-not-unicode = The files can’t be saved there
    .why = The name, or that of a folder above it, isn’t valid Unicode.
    .action = Choose another folder or name.
error-file-not-saved-folder-missing = The folder for saving automatically isn’t there
    .why = It was moved or deleted, or its drive is disconnected.
    .action = Put it back or choose another one. New files wait, and are saved then.
error-file-not-saved-folder-full = The folder for saving automatically is full
    .why = Saving automatically leaves 1 GiB free on its drive.
    .action = Make room or choose another folder. New files wait, and are saved then.
error-file-not-saved-folder-unwritable = The folder for saving automatically takes no files
    .why = It may be read-only or someone else’s.
    .action = Allow writing to it or choose another one. New files wait, and are saved then.
error-file-not-saved-folder-unmounted = The drive for saving automatically isn’t connected
    .why = Files that were saved without it would be hidden once it is back.
    .action = Connect it, or choose a folder again. New files wait, and are saved then.
error-file-not-saved-folder-silent = The folder for saving automatically doesn’t answer
    .why = Its drive or network share hangs, or is very slow.
    .action = Check its connection or choose another folder. New files wait, and are saved then.
error-file-not-saved-drive-unmounted = A file can’t be saved
    .why = Its drive is no longer connected.
    .action = Connect the drive, or choose another folder.
error-file-not-saved-drive-full = A file can’t be saved
    .why = Its drive is full.
    .action = Make room, or choose another folder.
error-file-not-saved-no-inodes = A file can’t be saved
    .why = Its drive has reached its limit on the number of files (inodes), even if it has free space.
    .action = Delete some files there, or choose a folder on another drive.
error-file-not-saved-too-large-for-drive = A file is too large for its drive
    .why = The drive limits the size of one file. FAT32, for example, holds less than 4 GiB.
    .action = Choose a folder on another drive.
error-file-not-saved-refused = A file can’t be saved
    .why = The system says: { $system }.
    .action = Check that the folder takes files, or choose another one.
error-file-not-saved-disk-full = There is no room for the files
    .why = The drive is too full. A folder needs up to twice its size while it is unpacked.
    .action = Make room or choose another drive, and ask for a new code.
error-file-unavailable-forward-not-here = The files can’t be forwarded yet
    .why = Sealpost has no copy of them on this computer.
    .action = Save them, then attach the saved files.
error-file-unavailable-forward-folder = These files can’t be forwarded
    .why = The message has a folder, or more than { $max } files.
    .action = Save them, then attach the saved files.
error-file-source-unusable = The file can’t be read
    .why = It may belong to someone else, or its drive has failed.
    .action = Check that you can open it, then try again.
error-file-source-unusable-missing = The file isn’t there
    .why = It was moved or deleted, or its drive is disconnected.
    .action = Put it back and try again, or send it from its new place.
error-file-source-unusable-changed = The file has changed
    .why = It was modified while Sealpost was reading it, so the copy would be a mix of two versions.
    .action = Send it again once it has stopped changing.
error-file-source-unusable-name-not-unicode = A file name can’t be read
    .why = It isn’t valid Unicode, so other devices couldn’t show it.
    .action = Rename the file, then try again.
error-file-source-unusable-not-a-file = This isn’t a file or a folder
    .why = Devices, pipes and sockets have no fixed contents.
    .action = Copy its contents into a file, and send that.
error-file-source-unusable-too-many = There are too many files
    .why = One message holds up to { $max } files and folders.
    .action = Send them in parts, or as an archive.
error-file-source-unusable-too-large = The files are too large
    .why = One message holds up to { $maxGib } GiB.
    .action = Send them in parts.
error-file-source-unusable-too-deep = The folders are nested too deeply
    .why = Other devices couldn’t create that many levels.
    .action = Send an inner folder, or an archive.
error-file-source-unusable-empty = There is nothing to send
    .why = No file or folder was chosen.
    .action = Choose at least one.
error-file-source-unusable-spool-lost = The input was lost
    .why = The program that held it has stopped, or a part of it is missing.
    .action = Send it again.
error-file-refused = The relay doesn’t take files
    .why = Its operator hasn’t switched on file storage.
    .action = Ask the operator to switch it on, or move the group to another relay.
error-file-refused-relay-too-old = The relay is too old for files
    .why = It runs a version that carries only text.
    .action = Ask its operator to update it, or move the group to another relay.
error-file-refused-too-large = The files are too large for this relay
    .why = Its operator has limited the size of a transfer.
    .action = Send them in parts, or ask the operator to raise the limit.
error-file-refused-storage = The relay’s file storage isn’t working
    .why = The relay answers, but can’t store or read files right now.
    .action = The transfer continues by itself. If this lasts, tell the relay’s operator.
error-file-refused-held-for-others = The relay is full of files for { $names }
    .why = It keeps files until their recipients have downloaded them.
    .action = Download them there, or cancel them. This transfer then continues by itself.
error-file-unavailable = The files aren’t on this device
    .why = They haven’t been downloaded completely, or the copy was removed.
    .action = Download them first.
error-file-unavailable-copy-needed = The copy wasn’t removed
    .why = An unfinished upload or save still needs it.
    .action = Wait until that has finished, or cancel it. Then try again.
error-file-unavailable-damaged = The files are damaged
    .why = A part of them isn’t what the sender signed, so it was discarded.
    .action = Try again. If that fails too, ask the sender to send them again.
error-file-unavailable-awaited-member = Waiting for { $name }
    .why = The relay doesn’t have the files, so the other devices are asked for them.
    .action = Open Sealpost on a device that has them.
error-file-unavailable-expired = No device has this file any more
    .why = It has expired on the relay, and no other device can supply an unchanged copy.
    .action = If somebody has moved it or runs an older version, ask them to send it again.
error-file-unavailable-cancelled = The transfer was cancelled
    .why = The sender stopped it and removed the files from the relay.
    .action = If they are still needed, the sender has to send them again.
error-file-unavailable-released = No device has this file any more
    .why = The relay doesn’t have it, and no other device can supply an unchanged copy.
    .action = If somebody has moved it or runs an older version, ask them to send it again.
error-file-unavailable-removed = The transfer was ended
    .why = The sender or the recipient is no longer in the group.
    .action = A remaining member may still have the files. Otherwise, somebody has to send them again.
error-attachment-unknown = This attachment is gone
    .why = Attachments are cleared when Sealpost locks.
    .action = Attach it again.
error-attachments-too-many = That’s too many attachments
    .why = At most { $max } files and folders can be attached at once.
    .action = Put them in a folder and attach the folder.
error-image-not-viewable = This image can’t be shown
    .why = It isn’t a JPEG, PNG, GIF or WebP image, or it’s damaged or too large.
    .action = Save it and open it with another program.
error-saved-file-missing = The saved file isn’t there any more
    .why = It was moved, renamed or deleted.
    .action = Save it again.
error-file-manager-unavailable = The file or folder can’t be opened
    .why = No program for it was found on this computer.
    .action = Look for it in your file manager, and open it from there.
error-file-manager-unavailable-not-passive = The file was saved, but not opened
    .why = Its contents aren’t what its name says, or could run as a program.
    .action = It is shown in its folder. Open it only if you trust the device that it came from.
error-file-unavailable-no-relay = The files can’t be downloaded yet
    .why = This group came from a backup, which holds neither the contents of files nor the relay’s address.
    .action = Join the group again. You can then download what its relay still has.

## Errors: data, keychain, passphrase

error-storage = The group’s data can’t be read or written
    .why = The disk may be full or read-only, or the file is damaged or opened with another key.
    .action = Free some space, then start Sealpost again. Nothing was deleted.
error-storage-full = The disk is full
    .why = The group’s data needs a little more room to be written.
    .action = Free some space, then try again. Nothing was deleted.
error-storage-damaged = One group’s data can’t be opened
    .why = Its file is missing, empty or damaged.
    .action = Put a good copy back, or restore a backup. Nothing was deleted.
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
error-profile-not-writable = The data folder can’t be written
    .why = It belongs to someone else, is read-only, or the disk is full.
    .action = Fix that, or choose another one with --data-dir. Nothing was changed.
error-keys-too-new = The keys are from a newer Sealpost
    .why = Their format is { $found }, and this version knows { $known }.
    .action = Update Sealpost. Nothing was changed.
error-key-file-unusable = The file with the keys can’t be used
    .why = It can’t be read or written, or is damaged.
    .action = Check the disk and who may read the data folder, then start Sealpost again.
error-key-file-unusable-exposed = Others on this computer can read the file with the keys
    .why = Nothing but its permissions protects it, and they let others in.
    .action = Let only its owner read it (mode 600), then start Sealpost again.
error-profile-not-writable-permission-denied = You can’t write to the data folder
    .why = It belongs to someone else, or its permissions forbid it.
    .action = Fix its permissions, or choose another one with --data-dir. Nothing was changed.
error-profile-not-writable-read-only = The data folder is read-only
    .why = Its disk is mounted read-only.
    .action = Choose another one with --data-dir. Nothing was changed.
error-profile-not-writable-not-a-directory = There is no folder where the data should be
    .why = Part of that path is a file.
    .action = Move the file away, or choose another folder with --data-dir. Nothing was changed.
error-profile-not-writable-full = The disk is full
    .why = There is no room left for the data of this profile.
    .action = Free some space, then start again. Nothing was changed.
error-profile-not-writable-other = The data folder can’t be written
    .why = The system says: { $system }.
    .action = Fix that, or choose another one with --data-dir. Nothing was changed.
error-keychain-unusable = The keychain can’t be used
    .why = Sealpost keeps its keys in it.
    .action = Unlock or start it, and try again.
error-keychain-unusable-damaged = This file’s key is missing
    .why = The keychain was reset or replaced, or both stored copies of the key are lost.
    .action = Bring the earlier keychain back. Otherwise continue without this file, and restore a backup. Nothing was deleted.
error-passphrase-wrong = Wrong passphrase
    .why = It doesn’t unlock this profile’s keys.
    .action = Check Caps Lock and your keyboard layout, then try again.
error-passphrase-too-short = This passphrase is too short
    .why = It needs at least { $min } characters.
    .action = Make it longer; four or five words are good.
error-passphrase-untypable = This passphrase couldn’t be typed again
    .why = It contains an invisible character, such as a no-break space or a tab.
    .action = Type it instead of pasting it, with ordinary spaces only.
error-passphrase-untypable-edge = This passphrase couldn’t be typed again
    .why = It begins or ends with a space, which is easily overlooked.
    .action = Remove that space.

## Errors: files, settings, links

error-backup-damaged = This backup is damaged
    .why = Part of it has changed since it was saved.
    .action = Choose another copy of it. Nothing was changed.
error-backup-damaged-truncated = This backup is cut off
    .why = The end of the file is missing; perhaps it was not copied completely.
    .action = Copy it again, or choose another one. Nothing was changed.
error-backup-damaged-reordered = This backup was changed
    .why = Its parts are not in their original order.
    .action = Choose another copy of it. Nothing was changed.
error-backup-damaged-appended = This backup was changed
    .why = There is extra data at the end.
    .action = Choose another copy of it. Nothing was changed.
error-backup-foreign = This file is not a backup
    .why = It wasn’t created by Sealpost.
    .action = Choose another file. Nothing was changed.
error-backup-no-room = The disk is full
    .why = There isn’t enough free space.
    .action = Free some space, or choose another folder. Nothing was changed, and any earlier backup is still there.
error-backup-not-synced = The backup was written, but may not be safe yet
    .why = Its folder could not be synced to disk: if the power fails now, the file may be gone.
    .action = The file is complete. Look for it after the next start, or make another one on another disk.
error-backup-occupied = A file with this name already exists
    .why = That file is not a backup, and a backup can only replace another backup.
    .action = Choose another name. Nothing was written.
error-backup-passphrase-wrong = Wrong passphrase
    .why = The backup was created with a different one.
    .action = Check Caps Lock and your keyboard layout, then try again.
error-backup-too-new = This backup is from a newer Sealpost
    .why = Its format is { $found }, and this version knows { $known }.
    .action = Update Sealpost. Nothing was changed.
error-file-unreadable = The file can’t be read
    .why = It may be gone, or belong to someone else.
    .action = Choose another file.
error-file-unwritable = The file can’t be written
    .why = The folder may be full, read-only or someone else’s.
    .action = Choose another folder. Nothing was saved.
error-group-name-invalid = This isn’t a valid group name
    .why = A name needs at least one visible character.
    .action = Choose another name.
error-group-not-over = This device is still in the group
    .why = Its history can be deleted once the group is over for this device.
    .action = Leave the group first.
error-link-refused = This link was not opened
    .why = Only addresses that begin with http or https are opened.
    .action = Copy it and look at it closely before you use it elsewhere.
error-member-unknown = That device is no longer in the group
    .why = It has since left or been removed.
    .action = You don’t need to do anything.
error-member-unknown-to-gone = A device that you chose is no longer in the group
    .why = It has left, was removed or was unpaired. Nobody got the message.
    .action = Choose other devices, and send it again.
error-member-unknown-to-unknown = No device is called “{ $name }”
    .why = No other computer or phone in the group has this name. Nobody got the message.
    .action = Choose another device.
error-not-available-to-outdated = { $name } can’t get a message that is only for some devices
    .why = It has an older version of Sealpost, or hasn’t been online since it joined or was updated. Nobody got the message.
    .action = Update and start Sealpost on { $name }, or send to everyone.
error-invalid-request-to-ambiguous = Several devices are called “{ $name }”
    .why = It isn’t clear which one you mean. Nobody got the message.
    .action = Choose one of them, or rename one.
error-invalid-request-to-itself = { $name } is this computer
    .why = A message can only be addressed to other devices. Nobody got it.
    .action = Choose another device.
error-invalid-request-to-count = Choose from 1 to { $max } devices
    .why = No device was chosen, or too many. Nobody got the message.
    .action = Change the choice, or send to everyone.
error-message-unknown = This message no longer exists
    .why = It was deleted, or it has disappeared.
    .action = You don’t need to do anything.
error-messages-unsent = { $count ->
    [one] { $count } message hasn’t gone out yet
   *[other] { $count } messages haven’t gone out yet
}
    .why = Nothing was changed, because what still waits here would never arrive.
    .action = Keep Sealpost running until nothing waits, then try again.
error-message-not-own = This isn’t your message
    .why = Only the device that wrote a message can edit it or delete it for everyone.
    .action = You can delete it on this device.
error-message-not-text = This message can’t be edited
    .why = Only texts can be edited.
    .action = Delete it for everyone and send it again.
error-reaction-invalid = This isn’t a reaction
    .why = A reaction is exactly one emoji.
    .action = Choose one emoji.
error-timer-invalid = This timer can’t be set
    .why = Messages can disappear after 5 seconds at the earliest and after a year at the latest.
    .action = Choose a time in between.
error-name-taken = This name is taken
    .why = Another device in one of your groups has this name, or one that looks like it.
    .action = Choose another name.
error-no-memory = There isn’t enough memory right now
    .why = Making a key from a passphrase needs 64 MiB for a second.
    .action = Close other programs and try again. Nothing was changed.
error-not-available = This version can’t do that yet
    .why = It is coming in a later version.
    .action = Update Sealpost when that is available.
error-not-available-relays-full = No more servers can be added
    .why = A group can list at most { $max }.
    .action = Retire one of them first.
error-not-available-relay-hosted = This relay runs on a member’s computer
    .why = It isn’t a server, so only that member decides whether it serves the group.
    .action = Switch it on or off on that computer.
error-not-available-stand-in-proxied = This computer can’t stand in while a proxy is set
    .why = The other members would connect to it directly, without the proxy.
    .action = Remove the proxy, or add a server to the group.
error-not-available-stand-in-open = Only a private relay can stand in
    .why = The relay on this computer is open, so anyone who reaches it could fill it.
    .action = Make the relay private first.
error-not-available-push-off = Notifications are off for this phone
    .why = It has neither turned them on nor been given an ntfy topic.
    .action = Turn them on in the phone’s page, which needs HTTPS, or enter an ntfy topic.
error-not-available-push-host-not-allowed = The phone’s push service isn’t allowed
    .why = Its browser uses { $server }, which isn’t on this computer’s list.
    .action = If you trust it, add it to the list of push services.
error-not-available-push-invalid = The phone’s subscription can’t be used
    .why = Its address or its keys aren’t valid.
    .action = Turn notifications off and on again on the phone.
error-not-available-push-gone = The phone’s subscription has ended
    .why = Its push service no longer knows it.
    .action = Open Sealpost on the phone, and turn notifications on again.
error-not-available-push-rate-limited = The notification service asks for a pause
    .why = It is busy, or has had too many requests from this computer.
    .action = Try again later.
error-not-available-push-refused = The push service refused the notification
    .why = This computer’s clock may be wrong, or the subscription may be out of date.
    .action = Check the clock, then turn notifications off and on again on the phone.
error-not-available-push-unreachable = The push service can’t be reached
    .why = This computer may be offline, or the service may be down.
    .action = Check the connection and the proxy, then try again.
error-not-available-ntfy-refused = The ntfy server refused the notification
    .why = The address is wrong or redirects, or the topic needs a password.
    .action = Check the address. Write a password like https://user:password@ntfy.example/TOPIC.
error-not-available-ntfy-unreachable = The ntfy server can’t be reached
    .why = It doesn’t answer, or this computer doesn’t trust its certificate.
    .action = Check the address, the connection and the proxy, then try again.
error-not-available-code-busy = Another transfer with a code isn’t finished
    .why = Only one can run in each direction.
    .action = Wait for it, or cancel it.
error-relay-ports-invalid = These ports can’t be used
    .why = The two ports must be different numbers from 1 to 65535.
    .action = Choose other numbers.
error-start-at-login-unavailable = Sealpost can’t be started at login
    .why = Its startup entry can’t be written.
    .action = Check the permissions of your configuration folder, then try again.

## Delivery issues

issue-unreadable-malformed = Something arrived that is not a message
    .why = Its bytes are damaged, or were never meant for this device. Anyone who knows this device’s key can cause this.
    .action = If this happens often, tell the person who runs the relay.
issue-unreadable-sender-outdated = A message came from a version that is too old
    .why = Its sender’s Sealpost writes a format that this one no longer reads.
    .action = Update Sealpost on the other device and send the message again.
issue-unreadable-expired = A message was more than 60 days old
    .why = Messages this old are refused so that nobody can replay them. The clock on one of the two devices may also be wrong.
    .action = Check both clocks. If the message matters, ask for it again.
issue-unreadable-dropped-while-held = A message waiting for an update was lost
    .why = More than 100 messages from a newer version were waiting for this device, so the oldest was dropped.
    .action = Update Sealpost now. Each further message pushes out another one.
issue-unauthorized = A message from outside the group was ignored
    .why = Its sender isn’t a member, or tried to join with an old invitation.
    .action = If a device is waiting to join, give it a new code. If one is missing from the members, add it again. Otherwise you can dismiss this.
issue-junk = { $count ->
    [one] 1 unreadable message was ignored
   *[other] { $count } unreadable messages were ignored
}
    .why = This data didn’t come from a current member, or was damaged or too old. Anyone who knows this device’s key can cause this.
    .action = You don’t need to do anything.
issues-held = { $count } messages are waiting for an update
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
issue-send-failed-expired = A message was not delivered: it expired after 30 days
    .why = This device couldn’t reach the relay in that time.
    .action = Check the connection to the relay, then send the message again.
issue-send-failed-lost = Another device has lost messages from this one
    .why = It was restored from an older copy of its data.
    .action = Open the delivery issues to send them again.
issue-id-reused = Two different messages have the same ID
    .why = There are two copies of the sender’s device, or its program has a bug. Only the first message was shown.
    .action = Ask the sender to send the second one again, and to use one device only.
issue-device-copied = Two copies of this device are in use
    .why = Its profile was copied, and both copies use the same keys. Each message reaches only one of them.
    .action = On one of them, choose “Make this copy separate…” or run “sealpost separate”. If you no longer use the other copy, delete its profile instead.
issue-store-restored = This group’s data was restored, so messages may be missing
    .why = It comes from a backup or a copy, and lacks the messages since that was made.
    .action = After a copy was put back, the other devices offer to send their messages again. After a backup, ask for the history when you join again. Stop any other copy of this profile.
issue-store-repaired = This group’s data was damaged and has been repaired
    .why = Part of its file could not be read, perhaps because the disk is failing. What could be read was recovered; the old file was kept.
    .action = Check the disk. Others can send missing messages again.
issue-no-room-for-files-sent = There is no room for a copy of files that you shared
    .why = Their originals may be the only lasting ones, because a relay keeps files only for a while.
    .action = Keep the originals, or free some disk space: Sealpost then makes its copy within an hour.
issue-no-room-for-files-received = There is no room to download files before the relay deletes them
    .why = After that, only a device that still has them can supply them.
    .action = Save them on another drive, or free some disk space: Sealpost then downloads them within an hour.
issue-store-reset = This device’s data was reset, so it’s no longer in the group
    .why = This group’s data was from a version that Sealpost can’t read any more. The messages on this device are gone.
    .action = Join the group again, and remove its old entry on another device.
issue-away-too-long = This device was away for so long that messages may be missing
    .why = A relay keeps messages for a device for 30 days. Older ones, written while this device wasn’t connected, may never arrive. Some relays keep them for less time, so the gap may end later than shown.
    .action = Ask the others to resend anything important.
issues-member-silent = Not heard from { $name } since { $date }
    .why = It hasn’t answered this device’s messages. It may be switched off, or gone for good.
    .action = If you still use it, open Sealpost there. If it is gone, remove it from the group.
issues-member-clock = The clocks of this device and { $name } differ by about { $days } days
    .why = Its clock is { $direction ->
        [ahead] ahead of
       *[behind] behind
    } this one, so messages between the two are refused.
    .action = Check the date on both devices, and correct the wrong one.
issues-member-held = Messages for { $name } are on hold
    .why = { $reporter } says that it was removed. This device may have missed that, or been restored from an older copy.
    .action = Open Sealpost on { $reporter } to finish this. If that doesn’t help, remove the one that doesn’t belong in the group.
issues-member-outdated = { $name } needs an update
    .why = It runs an older version of Sealpost, or hasn’t reported its version for 30 days. Messages for it wait here for up to 30 days.
    .action = Update Sealpost on { $name } and open it. If that device is gone, remove it from the group.
issues-member-restored = { $messages ->
    [one] { $name } has lost 1 message from this device
   *[other] { $name } has lost { $messages } messages from this device
}
    .why = It was restored from an older copy of its data. Somebody who has stolen such a copy would look the same.
    .action = If you know of the restore, send what it lacks. If not, remove that device from the group.
issues-member-joined = { $messages ->
    [one] 1 message may be meant for { $name } too
   *[other] { $messages } messages may be meant for { $name } too
}
    .why = This device hadn’t heard of it yet, and can’t tell whether it had already joined. That is usually settled once the other devices are online.
    .action = Wait, or send now. If you dismiss this, { $name } gets none of them.
issues-send = Send
issues-send-to = Send to { $name }
issues-member-missed = { $name } has missed messages
    .why = The relay couldn’t take them for that device in time. They are marked in the conversation.
    .action = Send again what still matters.
issues-member-expired = { $count ->
    [one] 1 message for it expired after 30 days.
   *[other] { $count } messages for it expired after 30 days.
}
issues-missing = From { $from } to { $until }
issues-unknown = Something happened that this version can’t describe
    .why = It was recorded by a newer version of Sealpost.
    .action = Update Sealpost to read what it was.

## The page for phones

page-opening = Opening…
page-reload = Reload page
page-start-title = Pair this phone first
    .about = On the computer, open Sealpost and choose “Add a device”. Then scan the QR code with this phone’s camera.
    .lost = Paired before? Then the computer has a new address, or the browser has cleared this page’s data. In “Phones” on the computer, choose “Pair again”: the phone keeps its name and settings.
    .icon = This icon keeps its own data, apart from the browser’s. Paste the link of a pairing code below. If the phone is paired in the browser, get that code with “Pair again” in “Phones” on the computer.
page-code-version = The code needs another version
    .about = The code and this page are from different versions of Sealpost. Update Sealpost on the computer, then show a new code.
    .server = The code and this page are from different versions of Sealpost. Update Sealpost on the computer, and the relay if it runs on a separate server. Then show a new code.
page-code-damaged = The code isn’t complete
    .about = Part of it was lost or changed on the way here. Scan the code from the screen itself, with the phone’s own camera.
page-storage-none = This browser can’t store anything here
    .about = In a private window, or with storage turned off, incoming messages would be lost. Open the page in a normal window: show a new code and scan it there.
page-storage-broken = Something could not be stored
    .about = The browser’s storage isn’t working. Messages that weren’t stored are fetched again. Reload the page; if that doesn’t help, restart the browser.
    .full = The phone is full. Messages that weren’t stored are fetched again. Make room, then reload the page.
page-scan-again = On the computer, show a new code and scan it with this phone’s camera.
page-paste = Or paste the code’s address
    .about = If you opened this page from the home screen: point the camera at the code, and copy the address instead of opening it.
    .go = Pair
    .none = That isn’t the address of a pairing code for a phone. Copy all of it and paste it again.
    .elsewhere = That code is for a page at a different address. Open it in the browser, and add that page to the home screen.
page-trust = Only pair on a network you trust.
    .server = This page comes from { $relay }. Only pair if you trust whoever runs that server.

page-pairing-title = Pairing with { $desktop }
page-pairing-computer = the computer
page-step-relay = Reach the relay
page-step-answer = { $desktop } answers
page-step-compare = Compare the digits
page-step-confirm = Confirm on { $desktop }
page-pairing-connecting = Reaching the relay…
page-pairing-waiting = Waiting for { $desktop }. Leave the code open there.
page-digits-title = Does { $desktop } show the same six digits?
page-digits-label = Six digits: { $digits }
page-digits-about = If they don’t match, someone may be intercepting the connection, and this phone won’t be paired.
page-confirm-title = Now confirm on { $desktop }
    .about = You said that these digits match. As soon as you confirm on the computer, this phone is paired.
page-paired = Paired with { $desktop }.

page-failed-expired = This code is no longer valid
    .about = A code works once, for five minutes.
page-failed-ended = The pairing was ended on the computer
    .about = It was cancelled there, took too long, or another device used the same code. Nothing was paired.
page-failed-different = This phone wasn’t paired
    .about = The digits didn’t match. Unless two codes were mixed up, someone on this network may be interfering.
    .server = The digits didn’t match. Unless two codes were mixed up, someone who saw the code may be interfering.
page-failed-other = Another device used this code
    .about = The computer answered a device that isn’t this phone. Nothing was paired.
page-failed-forged = An answer was not genuine
    .about = It could not be verified as coming from the computer that showed the code. Nothing was paired. Try it on a network you trust.
    .server = It could not be verified as coming from the computer that showed the code. Nothing was paired. Try again where nobody else can see the code.
page-failed-token = This code doesn’t match the relay’s record
    .about = Something else has taken its place on the relay. Nothing was paired.
page-failed-refused = The relay didn’t understand this page
    .about = They have different versions. Reload the page; if that doesn’t help, update Sealpost on the computer.
    .server = They have different versions. Reload the page; if that doesn’t help, the computer or server at this address needs an update.
page-replace-title = This phone is already paired with { $desktop }
    .about = You don’t need a code to come back. If you pair again, the messages here are removed from this phone once that is done, and anything still waiting won’t go out. On the same computer, choose this phone below the six digits to keep its name and settings.
page-replace-go = Pair again
page-replace-keep = Open my messages

page-farewell-here = This phone is unpaired
    .about = Its key and its messages are deleted here. The computer is told as soon as the relay is reached; keep this page open until then, if you can.
page-farewell-there = This phone was unpaired on the computer
    .about = Its key and its messages are deleted here. Messages that reached the computer are still there.
page-farewell-texts = These messages never reached the computer. Copy what you need:
page-understood = Got it

page-groups-waiting = Waiting for { $desktop }
    .about = The groups appear here as soon as the computer sends them. It has to be turned on, with Sealpost running.
page-groups-none = No groups yet
    .about = Groups appear here when they’re shared with this phone. Choose which to share on { $desktop }, under Phones.
page-group-not-connected = { $desktop } can’t reach this group’s relay
page-group-needs-you = Something needs attention on { $desktop }
page-group-ended = You can no longer write in this group
page-group-gone = This group isn’t shared with this phone any more.
page-to = To { $names }
    .everyone = To everyone
    .count = To { $count } devices
    .undecided = Choose devices
    .unknown = Not to everyone
page-to-sheet = Send to
    .everyone = Everyone
    .group = The whole group
    .readers = This phone’s computer, { $desktop }, can read everything that you send. If you choose a phone, its computer can read along too.
    .done = Done
page-to-device = Computer
    .phone = Phone, paired with { $computer }
    .outdated = Unavailable. Update and start Sealpost on { $computer }.
    .gone = Has left or was unpaired
page-to-problem = Choose who gets this before you send it.
    .reply = You can’t reply, because the other devices of this message have left.
    .gone = { $count ->
            [one] { $names } has left or was unpaired. Choose again to send.
           *[other] { $names } have left or were unpaired. Choose again to send.
        }
    .outdated = { $count ->
            [one] { $names } is unavailable until Sealpost is updated and started. Choose again to send.
           *[other] { $names } are unavailable until Sealpost is updated and started. Choose again to send.
        }
page-draft-stranded = This draft can’t be delivered from here. Copy what you need:
page-draft-unstored = This draft can’t be stored. The phone may be full. Copy it before you leave the page.
page-group-waiting = { $count ->
    [one] 1 message waiting
   *[other] { $count } messages waiting
}

page-connecting = Connecting…
page-offline = This phone is offline. Your messages will go out when it reconnects.
page-unreachable = No connection to { $desktop }. It may be off, or have a new address. Your messages wait on this phone.
    .server = No connection to { $relay }. Your messages will wait here and go out when it’s back.
page-busy = The relay is busy. Your messages will go out shortly.
page-misbehaves = { $relay } is responding incorrectly. Your messages will wait here; if this continues, check the relay on the computer.
    .server = { $relay } is responding incorrectly. Your messages will wait here; if this continues, the computer or server at that address needs checking.
page-refused-address = The relay isn’t responding at this address any more. Your messages will wait here. Scan a new code if this continues.
page-not-understood = The relay and this page have different versions. Your messages will wait here.
page-wrong-token = Something else has taken this phone’s place on the relay. Pair it again.
page-blocked = { $desktop } hasn’t fetched anything for a while, and its space on the relay is full. The rest waits here.
page-unfetched = { $desktop } hasn’t fetched your messages yet. They wait until Sealpost is running and unlocked there.
page-unconfirmed = The relay lost its data for this phone. Waiting to hear from { $desktop }.
page-unconfirmed-long = Nothing has come from { $desktop } for a week. If it doesn’t know this phone any more, unpair here and pair again.
page-link-lost = The relay doesn’t know this phone any more. It was removed on { $desktop }, or neither was used for 30 days. If this continues, unpair here and pair again.
page-newer = { $desktop } has a newer version than this page. Reload the page.
page-skipped = { $count ->
    [one] Something that came for this phone couldn’t be read and was skipped: it was damaged on the way, or didn’t come from { $desktop }. All messages are still on the computer. If this continues, pair this phone again.
   *[other] { $count } items that came for this phone couldn’t be read and were skipped: they were damaged on the way, or didn’t come from { $desktop }. All messages are still on the computer. If this continues, pair this phone again.
}
page-clock-ahead = This phone’s clock is fast by { $span }. Correct it, or waiting messages may expire too soon.
page-clock-behind = This phone’s clock is slow by { $span }. Correct it while this page is open, or waiting messages may expire too soon.

page-text-waiting = Waiting on this phone
page-text-stored = On relay, waiting for { $desktop }
page-text-received = { $desktop } has it
page-text-failed = Not delivered: { $reason }
page-text-retry = Write it again
    .to = Send again to…
page-refused-not-member = { $desktop } isn’t in this group any more
page-refused-gone = the group has ended
page-refused-not-shared = the group isn’t shared with this phone
page-refused-device-gone = a device that it was for has left or was unpaired
page-refused-device-outdated = a chosen device’s computer has to update and start Sealpost
page-refused-other = { $desktop } couldn’t accept it
page-older-asked = Fetching older messages from { $desktop }…
page-older-waiting = Older messages are on { $desktop }. They’ll load when it answers.
page-empty = What you write goes to { $desktop }, and from there to the group.
page-empty-new = Your messages are saved on { $desktop } and this phone. A computer that joins later gets them only if you share them.
page-kept = Saved on { $desktop }
page-kept-for = { $desktop } has it for { $names }
page-only = Only { $desktop } and its phones
page-computers = { $count } computers
page-cut = This is only the beginning. The full message is on { $desktop }.
page-by-this-phone = From this phone
page-copy-failed = Couldn’t copy. Press and hold the text instead.

page-passed-on = { $name } passed this message on from an earlier time. Only that device vouches for it.
page-actions = Message
    .open = Reply, react or delete
page-edit = Edit
    .title = Edit message
page-reaction-other = Type another emoji
page-reaction-shared = This phone and { $desktop } share one reaction.
page-reaction-invalid = Enter one emoji and nothing else.
page-reaction-more = { $count } more
page-delete = Delete…
    .title = Delete this message?
page-delete-here = Delete for me
    .about = It is deleted from { $desktop } and its phones. Other members keep their copies.
page-delete-everyone = Delete for everyone
    .about = The other members’ devices delete it too, once they connect. Anyone may have copied it already.
page-deleting = Deleting…
page-change-waiting = Waiting for { $desktop }
page-declined-react = Couldn’t react: { $reason }
page-declined-edit = Couldn’t edit the message: { $reason }
page-declined-delete = Couldn’t delete the message: { $reason }
page-refused-message-gone = the original message was deleted
page-refused-not-own = it wasn’t written on this phone
page-refused-uploading = its files haven’t gone out yet
page-refused-not-emoji = a reaction must be one emoji
page-line-added = { $other } added { $who }
page-line-joined = { $who } joined
page-line-removed = { $other } removed { $who }
page-line-dropped = { $who } was removed
page-line-left = { $who } left
page-line-renamed = { $other } is now called { $who }

page-phone-title = This phone
page-phone-with = Paired with
page-phone-name = Name
page-phone-contact = Last active
page-phone-no-contact = Not yet
page-phone-waiting = Waiting here
page-phone-waiting-none = Nothing
page-phone-relay = Connected through
page-language = Language
page-language-phone = Match phone
page-keep = Keep this page for next time
    .how = Show how
    .android = Open the browser’s menu (⋮) and choose “Add to Home screen”. The icon opens this page.
    .installable = Open the browser’s menu (⋮) and choose “Install app” or “Add to Home screen”. Once installed, it also opens without a network, appears in the share sheet, and keeps its permission to notify you.
    .ios = Tap Share, then “Add to Home Screen”, and turn off “Open as Web App”. With it on, the icon starts empty and unpaired.
    .bookmark = Tap Share, then “Add Bookmark”. An app on the Home Screen can also notify you, but it starts empty: choose “Pair again” on the computer to move this phone there.
    .other = Bookmark this page in the browser.
    .installed = Open it with its icon on the home screen.
    .lost = If you lose it, choose “Open on a phone” on the computer and scan that code, or type this address:
page-where = Where do you want to use Sealpost?
    .about = Choose now: the browser and an app on the Home Screen keep separate data, and only one of them gets paired.
    .browser = Pair in this browser
    .links = Recommended here: links, QR codes and ntfy all open the browser.
    .silent = It works right away, but can’t show notifications.
    .private = In a private tab, or a window of the code scanner, the pairing ends when you close it. Scan the code with the Camera app to open it in a normal tab.
    .icon = Use an app on the Home Screen
    .saving = It opens without the browser’s controls, but saving files may fail there.
    .notifies = Recommended here: only that app can notify you.
    .copy = Copy the pairing link
    .add = Tap Share, then “Add to Home Screen”.
    .paste = Open the new icon and paste the link there, while the computer still shows the code.
page-not-private = Use a normal tab. A private tab forgets the pairing when you close it.
page-moved = Can’t reach { $desktop }
    .open = Help
    .wait = Check that the computer is on, that Sealpost is open there, and that this phone is on the same Wi-Fi. Waiting messages then go out by themselves.
    .server = Check that this phone is online, and that the computer and its server are running. Waiting messages then go out by themselves.
    .address = If all that is so, the address has probably changed, and this page won’t reach the computer again. In “Phones” on the computer, choose “Pair again” and scan the code. This phone keeps its name and settings.
page-unsent = These texts may not have reached their group, and a new pairing doesn’t take them along. Copy them before you close or reload this page:
page-copy-all = Copy all
page-network-title = On this network
    .about = Messages are encrypted between this phone and the computer. Over http, though, someone who controls this network could change the page itself while it loads. Use it on networks that you trust.
page-server-title = Over HTTPS
    .about = Messages are encrypted between this phone and the computer. While the computer is off, nothing new arrives, and what you write waits on this phone or on the group’s server. Whoever controls this page’s address could change the page and read along.
page-unpair = Unpair this phone
page-unpair-title = Unpair this phone from { $desktop }?
page-unpair-does = The key, the messages and anything still waiting here are deleted from this phone, and the computer is told.
page-unpair-not = Nothing is deleted on the computer, and what was written stays in the groups.
page-attach = Attach
page-attach-camera = Take a photo
page-attach-gallery = Photos and videos
page-attach-files = Files
page-attach-title = Send files
page-attach-caption = Add a caption
page-attach-remove = Remove { $name }
page-attach-preparing = Preparing…
page-attach-unreadable = { $name } can’t be read.
page-attach-too-many = Choose up to { $count } files at a time.
page-attach-too-large = Choose up to { $size } at a time.
page-attach-caption-long = The caption is too long.
page-attach-location-removed = Location data will be removed from photos.
page-attach-location-unknown = Location data can’t be removed from videos and some image formats.
page-attach-may-have-location = may include a location
page-attach-keep-location = Keep the location data
page-attach-paste = Paste image
    .empty = There is no image on the clipboard. Copy one first.
    .refused = The browser didn’t allow pasting. Try again and allow it, or paste into the message field.
page-file-total = { $count ->
    [one] 1 file, { $size }
   *[other] { $count } files, { $size }
}
page-file-and-more = and { $count } more
page-file-open = View
page-file-save = Save
page-file-save-all = Save all
page-file-save-share = Save or share
page-file-browse = Show files
page-file-more = Show more
page-file-empty-folder = This folder is empty.
page-file-pick-again = Choose again
page-file-progress = { $done } of { $total }
page-file-progress-label = Progress
page-file-keep-open = Keep this page open. After a reload, you’ll have to choose the file again.
page-file-needs-file = The browser no longer has the file. Choose it again to continue where it stopped.
page-file-wrong-file = That isn’t the same file. Choose the original, or cancel and start over.
page-file-checking = Checking the file…
page-file-offline = No connection to { $desktop }. This will continue by itself.
page-file-fetching = { $desktop } is still downloading it…
page-file-passing-on = { $desktop } is uploading it to the relay…
page-file-waiting-phone = Waiting for the rest from the phone
page-file-waiting-sender = Waiting for the sender to upload the rest
page-file-waiting-relay = { $desktop } is waiting for the group’s relay
page-file-disk-full = The disk of { $desktop } is full. Free some space there to continue.
page-file-paused = Paused on { $desktop }
page-file-cancelled = Cancelled
page-file-gone = No device has this file any more.
page-file-unknown = { $desktop } no longer shares this file with this phone.
page-file-damaged = The file is damaged or was tampered with.
page-file-failed = The transfer failed. See the details on { $desktop }.
page-file-no-room = This browser has no room for the file. Free some space, then retry.
page-file-not-stored = This browser couldn’t store the file. Retry, and don’t use a private tab.
page-file-no-image = This file can’t be shown as an image. You can still save it.
page-file-large = This file may be too large
    .about = It is { $size }. On an iPhone or iPad, the browser may close the page while saving more than about 200 MB. Your messages won’t be affected.
page-file-large-go = Download anyway
page-refused-files-disabled = the group’s relay doesn’t store files
page-refused-files-large = it is too large for the group’s relay
page-refused-relay-old = the group’s relay needs an update to carry files
page-refused-disk-full = { $desktop } has no room for it
page-file-keep = If the browser says that the download isn’t secure, choose “Keep”. It says so because this page has no https.
page-file-keep-awake = Keep the screen on until this is done. This page can’t do that for you here.
page-file-share = Share
page-file-hold = To add this to Photos, press and hold it.
page-album = { $count ->
    [one] 1 photo
   *[other] { $count } photos
}
page-album-videos = { $count ->
    [one] 1 video
   *[other] { $count } videos
}
page-export-files = { $count } files
page-export-ready = Ready. Tap to continue.
page-export-part = { $done } of { $count } done. This browser takes { $next } with the next tap.
page-export-refused = This browser refused to share this, perhaps because of the type or size. You can save it instead.
page-export-home-screen = On a page opened from the Home Screen, a download may fail or cover the page until you close and reopen it. To keep a photo, open it, then press and hold it.
page-export-busy = Waiting for the browser…
page-play = Play
page-play-unsupported = This browser can’t play this file. Save it and open it in another app.
page-play-sound-only = This browser can play only the sound. Save the file to watch it in another app.
page-notify = Notifications
    .off = Hear about new messages while this page is closed. They come encrypted through your browser’s push service, which sees when they come and the network address of { $desktop }.
    .pending = Notifications start once { $desktop } confirms them.
    .on = { $desktop } notifies this phone while this page is closed. The computer has to be on for that.
    .ntfy = { $desktop } notifies this phone through the ntfy app, without names or text.
    .denied = Notifications are blocked for this page. Allow them in the settings of the browser or the phone, then come back here.
    .https = Browsers allow notifications only over HTTPS. On { $desktop }, set an HTTPS address for phones and pair again, or set up the ntfy app for this phone.
    .home = On an iPhone or iPad, notifications work only from the home screen. Choose “Share”, then “Add to Home Screen”. Open that copy and pair it with a new code.
    .unsupported = This browser has no push notifications; an iPhone needs iOS 16.4 or later. You can set up the ntfy app for this phone on { $desktop } instead.
    .groups = Notify me about
page-notify-offer = Get notified of new messages?
    .accept = Turn on
page-notify-on = Turn on notifications
page-notify-off = Turn off notifications
page-notify-ntfy = Subscribe in the ntfy app
page-notify-test = Send a test
    .accepted = The test is on its way. If nothing appears, check the phone’s notification settings.
page-notify-failed = { $desktop } has no working subscription for this phone. Turn notifications off and on again.
    .permission = Notifications weren’t allowed. Try again, and choose “Allow”.
    .browser = The browser couldn’t set up notifications. Check the internet connection and that the browser’s push service is on, then try again.
    .unlisted = This browser’s push service isn’t among those allowed on { $desktop }. Add it there, or use another browser.
    .rate = There were too many notifications for now. Try again later.
    .refused = The service refused the notification. For the next step, choose “Send a test” on { $desktop }.
    .unreachable = { $desktop } can’t reach the push service. Check its internet connection and its proxy.
page-incoming = Share with a group
    .about = This came from another app or site. It stays on this phone until you send it.
    .send = Send to { $group }
    .preview = Send to { $group }…
    .discard = Discard
    .waiting = Something you shared is waiting.
    .open = Show
page-incoming-refused = Not shared
    .empty = The other app passed on no text and no file. Open a group and use “Attach” instead.
    .expired = Something you shared earlier waited here for more than a day, and was discarded. Share it again if you still need it.
    .failed = This page couldn’t receive it, and no group got it. Share it again, or open a group and use “Attach”.
    .room = This browser has no room for it. Free some space, or open a group and use “Attach”.
    .queue = Too many earlier shares are waiting. Send or discard them, then share this again.
    .large = You can share up to { $size } at a time. For more, open a group and use “Attach”.
    .unpaired = This phone isn’t paired with a computer. Pair it, then share again.

by-code-title = Send or receive with a code
by-code-about = The recipient needs no group, only Sealpost or a Magic Wormhole program such as Warp.
by-code-send = Send
by-code-send-more = Send something else
by-code-receive = Receive
by-code-receive-button = Receive
by-code-way = Just one file or text?
by-code-text = Or send a text
by-code-drop = or drop them here
by-code-one-folder = They arrive together in one folder.
by-code-location-shared = { $count ->
    [one] The recipient can find out where the photo was taken.
   *[other] The recipient can find out where { $count } photos were taken.
}
by-code-get-code = Get a code
by-code-relay-here = This computer
    .on = For somebody on your network.
    .off = For somebody on your network. Turns on the built-in relay.
by-code-public = Magic Wormhole’s public servers
    .about = Other programs use them by default. The servers see addresses, times and sizes, but no names or contents.
    .where = In Sealpost, they choose “Magic Wormhole’s public servers”. Other programs need only the code.
    .link = Use Magic Wormhole’s public servers, which this link needs
by-code-address-hint = A relay that both of you can reach, for example relay.example.org.
by-code-link-relay = This link uses the relay { $relay }.
by-code-share = Give the recipient the link or this code:
by-code-where = With the code, they enter the address { $relay }.
by-code-tell = Other Magic Wormhole programs can find this relay at
by-code-copy-link = Copy link
by-code-copy = Copy text
by-code-keep-open = You can leave this page. Quitting Sealpost ends the transfer, and so does locking it before the files are accepted.
by-code-waiting = Waiting for the recipient…
by-code-unanswered = Waiting for the recipient to accept…
by-code-unconfirmed = Waiting for the recipient to finish…
by-code-uploading = Sending
by-code-downloading = Receiving
by-code-direct = Direct connection
by-code-relayed = Through a relay
by-code-delivered = Delivered
by-code-failed = Not transferred
by-code-offered = Do you want to receive this?
    .about = Nothing has been downloaded yet. Accept only what you expect. The sender may see your network address.
by-code-save-to = Choose a folder…
by-code-decline = Decline
by-code-passing = The code is correct. Sending the text…
by-code-done = The other side received the text.
by-code-again = Enter another code
by-code-code-hint = From the sender, for example 7-velvet-cottage-abbey. You’ll see a file’s name and size before you accept it.
by-code-literal = Use the code exactly as I typed it
    .about = Choose this only if the sender made up the code. A code allows one attempt.
by-code-arrived = Text received
by-code-receiving = The code is correct. Waiting for the sender…
