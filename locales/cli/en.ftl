### The texts of the command line. It speaks English only, because scripts read its errors too.
### cli/src/texts.rs explains how the arguments are made.

## Layout

failure =
    Error: { $what }
    Why:   { $why }
    To do: { $action }
    {"       "}({ $code })
progress = { $messages } of { $of } messages
countdown = Valid for { $time }
other-device = The other device
-unchanged = Nothing was changed.
-goes-later = It goes out when the app, the daemon, `sealpost tail` or `sealpost send` next reaches the relay.
-new-invitation = Ask a member for a new invitation, and run `sealpost join` with it.
-new-link = Start again with `sealpost link new`.
-new-phone = Start again with `sealpost phone pair`.
-new-wormhole = Create a new one with `sealpost wormhole keep new`, and remove this one with `sealpost wormhole keep end`.
-held = This device holds it until the four words of its join are compared.
-held-action = Don't send it again: it is stored. Run `sealpost join` and compare the words.
system-says = The system says: { $system }.
doctor-hint = { $source ->
        [relay-unreachable] {" "}`sealpost doctor` tells what is in the way.
       *[other] {""}
    }
relay-host = { $has_name ->
        [yes] { $name }
       *[no] the relay's computer
    }
endpoint-line = {"\u000A        "}{ $host }, ports { $receive_port } and { $push_port }
port-name = { $port ->
        [push] push port
        [web] web port
       *[receive] receive port
    }
devices = { $members ->
        [one] 1 device
       *[other] { $members } devices
    }
message-count = { $messages ->
        [one] 1 message
       *[other] { $messages } messages
    }
reason-suffix = { $has_reason ->
        [yes] , { $reason_words }
       *[no] {""}
    }
-ask-operator = Ask the relay's operator for an access token; `sealpost-relay token new NAME`, `sealpost relay allow NAME` or the app's relay panel creates one.
rejected-device = { $has_name ->
        [yes] { $name }
       *[no] This device
    }
rejection = { $rejection ->
        [inboxFull] { rejected-device }'s inbox on the relay is full
        [rateLimited] { rejected-device }'s inbox on the relay is getting too many messages
        [relayFull] The relay is full
        [notRegistered] { rejected-device } isn't registered on this private relay
        [tokenUnknown] The group's access token was revoked
        [deviceQuota] The access token's device quota is used up
        [byteQuota] The access token's storage quota is used up
       *[unavailable] The relay can't take messages right now
    }
rejection-suffix = { $has_rejection ->
        [yes] . { rejection }.
       *[no] {""}
    }
waiting-line = {"\u000A    "}Not on the relay yet: { $has_manifest ->
        [yes] a membership change
       *[no] messages
    } for { $name }{ rejection-suffix }
waiting-lines = { $has_waiting ->
        [yes] { $waiting }
       *[no] {""}
    }
junk = { $has_count ->
        [yes] { junk-count }
       *[no] Unreadable data was
    } ignored. { $too_old ->
        [yes] The latest seemed over 60 days old, so a clock may be wrong. Check the date here and on the other devices.
       *[no] Anyone who knows this device's key can send such data, so nothing needs to be done.
    }
junk-count = { $count ->
        [one] 1 unreadable message was
       *[other] { $count } unreadable messages were
    }
transfer-part = { $done } of { $total }
transfer-wait = { $wait ->
        [interrupted] The command was interrupted
        [time] The time given by --wait has passed
        [sender] { $has_waiting_for ->
            [yes] The relay doesn't have the files; waiting for { $waiting_for } to upload them
           *[no] The sender hasn't uploaded the rest yet
        }
        [phone] The phone hasn't delivered the rest yet
        [relayFull] { $has_room_held_for ->
            [yes] The relay is full of files for { $room_held_for }
           *[no] The relay has no room for it
        }
        [relayStorage] The relay answers, but its file storage isn't working; if this lasts, tell its operator
        [diskFull] This computer's disk is full
        [notRegistered] This device isn't registered on the private relay
       *[relay] The relay can't be reached
    }
transfer-continue = { $is_served ->
        [yes] The Sealpost program that is running goes on with it; `sealpost files resume { $position }` waits for it.
       *[no] `sealpost files resume { $position }` continues it, and so do `sealpost tail` and `sealpost daemon`.
    } `sealpost files cancel { $position }` gives it up.
then-retry = { $has_position ->
        [yes] then run `sealpost files resume { $position }`
       *[no] then try again
    }
the-file = { $has_path ->
        [yes] { $path }
       *[no] A file
    }
at-path = { $has_path ->
        [yes] : { $path }
       *[no] {""}
    }
-out-of-reach = It sees another folder there than this command does, or has other permissions, as a service with a private /tmp or a read-only home does.
the-transfer = { $has_position ->
        [yes] Transfer { $position }
       *[no] The transfer
    }
bar-label = { $state ->
        [uploading] Uploading
        [downloading] Downloading
        [saving] Saving
       *[waiting] Waiting
    }{ $has_position ->
        [yes] {" "}{ $position }
       *[no] {""}
    }
bar-upgrade = Upgrading a group's data
bar-percent = { $percent }%
bar-figures = { $progress }{ $has_speed ->
        [yes] , { $speed }/s, { $left } left
       *[no] {""}
    }
receive-instructions =
    On the other computer, run one of these:
    {"  "}sealpost wormhole receive { $code } --relay { $relay }
    {"  "}wormhole { $has_url ->
        [yes] --relay-url { $url } receive
       *[no] receive
    } { $code }
receive-instructions-nearby =
    On another computer in this network, run:
    {"  "}sealpost wormhole receive { $code }
    If it asks for a relay, choose { $name }, { $relay }. If it doesn't find this computer, add `--relay { $relay }`.
    With another Magic Wormhole client, run:
    {"  "}wormhole --relay-url { $url } receive { $code }
receive-instructions-unreachable =
    Other computers can't reach the relay at the address that you gave. The other side needs its own address for the same relay:
    {"  "}sealpost wormhole receive { $code } --relay ADDRESS
usage-code-stream = Files that travel by a code need a path, not `-`.
-name-a-relay = Both sides need the same server. Name a relay with `--relay URL`, or use `--relay public` for the Magic Wormhole project's servers, which other clients use by default.
usage-relay-needed = No relay on this network was found or chosen, and the code is still valid. { -name-a-relay }
usage-several-relays = This network has several relays, and the code is still valid. Name the sender's with `--relay URL`: { $relays }.
usage-relay-needed-by-proxy = A proxy is set, so the local network isn't used. { -name-a-relay }
usage-no-network = This computer has no network address, so no other computer can reach it. Connect it to a network, or name a relay on this computer with `--relay URL`.
usage-token-without-relay = `--token-file` is only for a server, which `--relay ADDRESS` names.
usage-transit = `--transit` needs a host and a port, as in relay.example.org:4001.
usage-caption-is-file = { $path } is a file, but would become the caption, because `--file` takes one path. Use `--files` to send several files, or `--caption` if you meant this caption.
usage-backup-terminal = With `-`, a backup needs a pipe or a redirected file, not a terminal.
usage-input-twice = The input can be read only once, but `-` is given twice.
usage-name-needed = `--file -` needs `--name NAME`, the name that the others see.
usage-name-unused = `--name` is only for `--file -`.

## Questions and prompts

question-accept = Does the other device show the same four words?
question-approve = Are these that computer's addresses, so that this device may connect to them?
question-clear = Delete all messages of this group on this device? The other members keep theirs, and still get the texts that wait here.
question-code-relay = { $relays_count ->
        [0] No relay that takes codes announces itself here.
            Name or address of the relay that the code is from:
       *[other] Relays on this network:
            { $relays }Which one is the code from? Its number, or another one's name or address:
    }
question-code-relay-relays = {"  "}{ $number }  { $name }, { $web }{"\u000A"}
question-destroy = Destroy this group for everybody?
question-digits = Does the other device show the same six digits?
question-files = Accept and save it?
question-forget = Stop notifying the others? Those who don't know yet will keep listing this device.
question-forget-destroying = Stop notifying the others that the group has ended? Those who don't know yet will keep using it.
question-separate = Make this copy a device of its own? It keeps its messages, but erases the keys that it shares with the other copy, its phones, links and relay data, and whatever it hasn't sent yet. Do this on one copy only.
question-leave = Leave this group? Only another member can admit this device again.
question-leave_soon = A device was admitted only minutes ago. If another member leaves now too, the devices that the two admitted never learn of each other. It is safer to wait ten minutes. Leave anyway? Only another member can admit this device again.
question-likely_code = Use that instead of the code as you typed it?
question-public_servers = This link uses the Magic Wormhole project's public servers. They see your IP address and may see the size, but not the contents. Connect to them?
question-phone-digits = Does the phone show the same six digits?
question-relay = Connect to this relay?
question-remove = Remove this device from the group? It keeps what it has, and gets nothing more.
question-remove_copy = Delete this copy?
question-remove_with_files = Remove this device from the group, although you may lose these files? It keeps what it has, and gets nothing more.
question-send_file = A file or folder has this name. Send its contents instead of the name?
question-unpair = End this link? Its keys and its unsent messages are deleted.
question-unpair-phone = Unpair this phone? It gets nothing more, and erases its messages when it next connects.
question-words = Are these the same four words as on the other screen?
prompt-current = { $secret ->
        [backup] Passphrase of the backup:
       *[keys] Passphrase of the key file:
    }
prompt-new = { $secret ->
        [backup] New passphrase for the backup:
       *[keys] New passphrase for the key file:
    }
prompt-token = Access token for the private relay:
prompt-again = The same passphrase again:

## Notes, on stderr

note-saved-and-changed = Transfer { $position } was saved here before, and its files have since been changed or removed. `sealpost save { $position }` saves it again.
note-already-saved = Transfer { $position } was saved here before. Nothing was written.
note-backup-without-files = The contents of files are not included, only their names ({ message-count }). Leave `--without-files` out to include them.
note-join-adds-group = The inviting device is not known from any restored group, so this adds a new group. To continue a restored one instead, use `sealpost join INVITATION --group NAME`.
note-join-continues = This continues the restored group { $name }.
note-code-as-typed = The code is used exactly as it was given. If it fails, the sender's code was probably { $code }.
note-code-differs = This looks like the code { $code }. A code allows one attempt.
note-code-relay = Using the relay { $name }, { $web }.
note-no-sender = Nobody is waiting at { $relay } with this code's number. Check the number and the relay. Still waiting; Ctrl+C cancels.
note-code-needs-web-port = A code needs the relay's web port, which doesn't answer at { $web }. Turn that port on, or name another with `--web URL`. The link works without it.
note-relay-needs-daemon = The group's relay is on this computer, and runs only in the daemon or the app. { -start-daemon }
note-text-is-path = A file or folder has this name, but only the name is sent. To send its contents, use `--file PATH`.
note-files-not-included = The contents of files are not included, only their names ({ $count ->
        [one] 1 message
       *[other] { $count } messages
    }). `sealpost save POSITION` saves them.
note-for-own-phone = The phone gets it from this computer, while the app or `sealpost daemon` runs.
note-files-skipped = { $count ->
        [one] 1 link or file was
       *[other] { $count } links or files were
    } left out.
note-link-server = Connecting to the link's server, { $relay }.
note-file-differs = { $path }: { $kind ->
        [linkOutside] left out, because the link is absolute or may lead outside the folder.
        [linkOverflow] left out, because the message has no room for more links.
        [special] left out, because it is a device, a pipe or a socket.
        [unreadable] left out, because it couldn't be read.
        [nameNotUnicode] left out, because its name isn't valid Unicode.
        [linkNotCreated] the link wasn't created, because the save was automatic or it isn't possible here.
        [renamed] is saved as { $name }
        [notExecutable] saved without its executable bit.
        [notPrivate] was private, but has this drive's usual permissions here.
       *[omitted] left out.
    }
note-more-files-differ = { $count ->
        [one] 1 more link or file was
       *[other] { $count } more links or files were
    } changed or left out.
note-folder-made-private = Not all links and permissions fit in the message, so the folder is saved as private. An archive would keep them all.
note-no-files = No files were sent in this group. `sealpost send --file PATH` sends some.
note-not-fetched = New messages couldn't be fetched, so there may be newer files. { $has_cause ->
        [yes] { $cause }
       *[no] The relay did not answer in time.
    }
note-not-caught-up = The waiting messages couldn't all be fetched in 30 seconds. If a member was removed meanwhile, it may still get what you send now. Run `sealpost tail` to fetch the rest.
note-keep-once-warning = Sealpost deletes its own copy of a file after 30 days, or now if it is older, provided that the file that you saved or sent is unchanged and in a safe place. Downloads isn't one. Your file is never touched, but is then the only one on this computer: if you move, change or delete it, only another device can supply it.
note-keep-originals = { $state ->
        [done] There was no room for a copy in the profile, so keep the originals. The app and `sealpost daemon` make the copy once there is room.
       *[other] The profile has no complete copy of transfer { $position } yet, so keep the originals unchanged until it is finished.
    }
note-maybe-last-copy = This may be the last copy of these files. Unless you have saved them or still have the originals, they come back only if the relay or another device still has them.
note-nothing-to-resume = No transfer is interrupted or paused.
note-transfer-waiting = Transfer { $position } is waiting. { transfer-wait }.
note-held = { -held } { -held-action }
note-left-soon = A device was admitted only minutes ago. If another member leaves now too, the group can split.
note-link = { $name }: { $cause }
note-link-still-valid = { $cause } The invitation's link is still valid.
note-looking = Looking for relays on this network…
note-phone-pair-again = This adds a new phone. To keep a known phone's name and settings, use --again PHONE instead.
note-https-waiting = The front end is slow to answer. Its certificate may be on its way, so this waits for up to a minute.
note-phones-off = Phones can't connect to this computer, because its relay or its port for phones is switched off. Turn both on in the app.
note-push-answer = The push service answered with status { $answer }.
note-ntfy-answer = The ntfy server answered with status { $answer }.
note-plain = { $cause }
note-keychain-awaited = Waiting for the keychain. Its password prompt is on this computer's screen.
note-daemon-awaits-keychain = { $cause } The daemon waits, and continues as soon as the keychain is available.
note-rejected = { $cause } { $action }
note-save-folder = { $cause } { $action }
note-approving = Approving these addresses for the relay on { $name }. They may be in a private network:{ $unapproved }
note-approving-unapproved = { endpoint-line }
note-approval-suggested =
    The relay on { $name } isn't reached, and states addresses that need your approval:{ $unapproved }
    To try them, run `sealpost group relays approve { $key } --group { $number }`.
note-approval-suggested-unapproved = { endpoint-line }
note-relay-private = This relay is private and keeps no inbox for a test key, so handing a message over and getting it back were not tested.
note-relays-not-told = No relay has the update for the others yet. { -goes-later }
note-removal-drops-relay = The group will stop using the relay on { $name }.
note-removal-drops-servers = The group will stop using the relays that came from { $name }: { $servers }. Pass --keep-servers to keep them.
note-removal-strands = These members may be too old to follow to another relay, and then get nothing until they are updated: { $stranded }.
note-removal-leaves-no-relay = No relay will be left that is known to work. Add a server first with `sealpost group relays add`, or pass --stand-in to use this computer's relay.
note-removal-risks-files = { $files ->
        [one] 1 message has files
       *[other] { $files } messages have files
    } that aren't on this computer, and that only { $name } may have. Save them first: `sealpost files` lists them as not downloaded.
note-standing-in = This computer's relay serves the group only while the app or `sealpost daemon` runs.
note-relay-proxied = The relay was reached through the proxy.
note-relay-websocket = The relay's own ports can't be reached from here, so its sessions use WebSocket on port 443.
note-relay-found = The relay was found again at { $host }.
note-relay-key-created = Created a new relay key in { $path }.
note-relay-not-asked = Only what had arrived before is printed. { $has_cause ->
        [yes] { $cause }
       *[no] The relay did not answer in time.
    }
note-protection-unknown = Which devices have forward secrecy can't be shown. { $cause }
note-devices-unknown = The states of the devices can't be shown. { $cause }
note-retrying = { $cause } Sealpost will try again.
note-refused = Stored, but not delivered: { $cause }
note-waiting = Stored, and still waiting: { $cause }
note-wormhole-unread = { $count ->
        [one] 1 earlier message is unread; `sealpost wormhole keep tail` prints it.
       *[other] { $count } earlier messages are unread; `sealpost wormhole keep tail` prints them.
    }

## Reports. The value goes to stdout and `.status` to stderr. The arguments are the JSON's fields.

report-profile = This device is called { $device_name } (profile { $profile }; keys in the { $key_store }).
report-daemon-running =
    .status = Holding the profile { $profile }. Its socket: { $socket }
report-daemon-stopped =
    .status = The daemon stopped.
report-group = { $number }  { $name }  { group-standing }  { $unread } unread
report-group-status =
    { $number }  { $name }  { group-standing }
    {"    "}Relay: { $has_relay_host ->
        [yes] { $relay_host }{" "}
       *[no] {""}
    }({ $relay }{ $has_relay_reason ->
        [yes] , { $relay_reason_words }
       *[no] {""}
    }{ $has_relay_private ->
        [yes] , private
       *[no] {""}
    }){ rejection-suffix }
    {"    "}{ $unread } unread, { $outbox_copies ->
        [one] 1 copy waits
       *[other] { $outbox_copies } copies wait
    } for the relay, { $issues ->
        [one] 1 delivery issue
       *[other] { $issues } delivery issues
    }{ $holds_texts ->
        [yes] {"\u000A    "}Texts stay here until the words of the join are compared: `sealpost join`.
       *[no] {""}
    }{ waiting-lines }{ $has_devices ->
        [yes] { $devices }{"\u000A    "}{ $waiting_here ->
            [0] None of your messages waits on this computer.
            [one] 1 message waits on this computer.
           *[other] { $waiting_here } messages wait on this computer.
        }
       *[no] {""}
    }{ $has_relays ->
        [yes] {"\u000A    "}{ report-group-relays }
       *[no] {""}
    }
report-group-status-devices = {"\u000A    "}{ $has_member ->
        [yes] { $name }
       *[no] phone { $name }
    }: { $reach ->
        [reachable] reachable now
        [unreachable] not reachable, { device-heard }
       *[unknown] { device-heard }
    }{ $has_member ->
        [yes] { device-waiting }
       *[no] {""}
    }{ $has_unconfirmed_removals ->
        [yes] { $unconfirmed_removals }
       *[no] {""}
    }
report-group-status-devices-unconfirmed_removals = ; hasn't confirmed the removal of { $name }
device-heard = { $has_heard_at_ms ->
        [yes] last heard { $heard_at_ms }
       *[no] not heard yet
    }
device-waiting = { $waiting ->
        [0] {""}
        [one] ; 1 message waits for it
       *[other] ; { $waiting } messages wait for it
    }{ $waiting_here ->
        [0] {""}
       *[other] {" "}({ $waiting_here } on this computer)
    }
report-group-status-waiting = { waiting-line }
report-group-status-relays = { report-group-relays-relays }
report-group-status-relays-unapproved = { endpoint-line }
report-group-relays = Relays of the group:{ $relays }{ $has_old_names ->
        [yes] {"\u000A    "}In need of an update: { $old_names }
       *[no] {""}
    }{ $has_unannounced_names ->
        [yes] {"\u000A    "}Of unknown version, and perhaps too old to use more than one relay: { $unannounced_names }
       *[no] {""}
    }
report-group-relays-relays = {"\u000A    "}{ $name }  ({ $kind ->
        [thisComputer] this computer
        [member] a member's computer
       *[server] server
    }{ $has_added_by ->
        [yes] {" "}added by { $added_by }
       *[no] {""}
    }, { $state }, { $needs_approval ->
        [yes] needs `sealpost group relays approve`
       *[no] { $reachable ->
            [yes] answers
           *[no] not connected
        }
    }){ rejection-suffix }{ $has_address ->
        [yes] {"\u000A        "}{ $address }
       *[no] {""}
    }{ $has_unapproved ->
        [yes] {"\u000A      "}{ $has_suggests_approval ->
            [yes] Probably reachable
           *[no] Also tried
        } after `sealpost group relays approve`:{ $unapproved }
       *[no] {""}
    }
report-group-relays-relays-unapproved = { endpoint-line }
report-relay-change = { $at_ms }  { $has_server ->
        [yes] { $kind ->
            [preferred] { $by } made { $server } the preferred relay
            [retired] { $by } retired the server { $server }
           *[added] { $by } added the server { $server }
        }
       *[no] { $kind ->
            [added] The relay on { $by } now serves the group
           *[other] The relay on { $by } no longer serves the group
        }
    }
group-standing = { $status ->
        [notJoined] { $has_reason ->
                [yes] no longer a member ({ $reason_words })
               *[no] this device alone; `sealpost pair` lets others in
            }
        [pendingJoin] waits to be let in
        [destroying] being destroyed, { devices }
       *[other] { $status }, { devices }
    }
report-group-renamed =
    .status = The group is now called { $name }.
report-renamed = The group is now called { $name }{ $told ->
        [yes] .
       *[no] , but the relay doesn't have the update for the others yet. { -goes-later }
    }
report-destroy-limits =
    This ends the group for everybody: each device that is notified ({ $devices } in all) leaves it and takes new keys. Stored messages stay readable on each device.
    It can't
    - erase anything on a device that was stolen;
    - reach a device that stays offline for more than { $reaches_within_days } days, or less if the relay keeps messages for a shorter time;
    - finish while the relay can't be reached;
    - be undone. Every member can do it, and so can every former one.
report-destroyed = { $told ->
        [yes] The group has ended on this device; the relay will notify the others. Stored messages stay.
       *[no] The group is ending, but the relay doesn't have the update for all others yet. `sealpost group destroy` tries again; `sealpost forget` stops trying, and whoever wasn't notified keeps using the group.
    }
report-left = { $told ->
        [yes] This device has left the group; the relay will notify the others. Stored messages stay.
       *[no] This device is leaving the group, but the relay doesn't have the update for the others yet. `sealpost leave` tries again; `sealpost forget` stops trying.
    }
report-removed = { $name } is removed{ $told ->
        [yes] ; the relay will notify the others. It keeps what it has.
       *[no] , but the relay doesn't have the update for every device yet. { -goes-later }
    }{ waiting-lines }
report-removed-waiting = { waiting-line }
report-forgotten = This computer has forgotten that it was in the group. Whoever wasn't notified still lists it.
report-member = { $name }  { $id }{ $is_me ->
        [yes] {"  "}(this device)
       *[no] {""}
    }{ $has_manifest_waiting ->
        [yes] {"  "}(the relay doesn't have the latest membership change for it yet)
       *[no] {""}
    }{ $shows_key ->
        [yes] {"\u000A    "}relay key: { $relay_key }
       *[no] {""}
    }{ $has_protection ->
        [yes] {"\u000A    "}{ member-silence }{ member-protection }
       *[no] {""}
    }{ $has_phones ->
        [yes] { $phones }
       *[no] {""}
    }
member-silence = { $has_silent_at_ms ->
        [yes] not heard from since { $silent_at_ms }{"\u000A    "}
       *[no] {""}
    }
member-protection = { $protection ->
        [protected] encrypted, with forward secrecy
        [waiting] encrypted, without forward secrecy until both devices have fetched each other's keys
        [tooOld] needs an update: messages for it wait until then, for up to 30 days
        [unconfirmed] encrypted, but an old key can't be erased: the new one has been unconfirmed since { $unconfirmed_at_ms }
       *[unknown] { $has_silent_at_ms ->
            [yes] encrypted, but one key on that device opens everything that it was sent since
           *[no] encrypted; whether with forward secrecy isn't known here
        }
    }
report-member-phones = {"\u000A    "}phone { $name }: { $protection ->
        [waiting] encrypted, without forward secrecy until the current page is opened on the phone
        [tooOld] encrypted, without forward secrecy until the phone has loaded the current page
       *[other] { member-protection }
    }
report-member-change = { $seen_at_ms }  { $what ->
        [renamed] { $other_name } is now called { $name }
        [keyChanged] { $name } announced a new encryption key; earlier messages may not have reached it
        [timerSet] { $has_lifetime ->
            [yes] { $name } set new messages to disappear after { $lifetime }
           *[no] { $name } switched disappearing messages off
        }
        [historySent] { $number } earlier messages were passed on to { $name }
        [historyReceived] { $name } passed on { $number } earlier messages
        [historyFailed] The earlier messages from or for { $name } couldn't be transferred
        [nameIgnored] Warning: an attempt to rename { $name } to { $other_name } was ignored
       *[keyIgnored] Warning: an attempt to replace the encryption key of { $name } was ignored
    }
report-membership = List { $version }, { $hash }: the same on devices that agree.{ $cohesion ->
        [unlisted] {"\u000A"}The others don't list this device at the moment. What it sends waits until they do.
        [admissionVoid] {"\u000A"}The device that admitted this one was removed at the same time, so the others don't count it as a member. Run `sealpost leave` and join again with an invitation from a member.
        [cutOff] {"\u000A"}The device that admitted this one is gone, and none of the others has been heard from. They may be offline. If it stays so, the group has split: join again with an invitation from one of them.
       *[whole] {""}
    }
report-membership-note = { $seen_at_ms }  { $is_me ->
        [yes] this device
       *[no] { $name }
    } { $what ->
        [created] created the group
        [added] was added{ note-author }
        [found] was already a member
        [left] left
        [void] is not in the group after all
       *[removed] was removed{ note-author }
    }{ $has_version ->
        [yes] {"  "}(list { $version })
       *[no] {""}
    }
note-author = { $by_me ->
        [yes] {" "}by this device
       *[no] { other-author }
    }
other-author = { $has_by_name ->
        [yes] {" "}by { $by_name }
       *[no] {""}
    }
report-compare-code = { $code }  { $name }: the same on its screen
report-invitation =
    Invitation, valid for { $in_minutes ->
        [yes] { in-minutes }
       *[no] { in-seconds }
    }:

    { $link }{"\u000A"}{ $has_outside_link ->
        [yes] {"\u000A"}For a device in another network:{"\u000A\u000A"}{ $outside_link }{"\u000A"}
       *[no] {""}
    }
in-minutes = { $minutes ->
        [one] 1 minute
       *[other] { $minutes } minutes
    }
in-seconds = { $seconds ->
        [one] 1 second
       *[other] { $seconds } seconds
    }
report-invitation-cancelled = The invitation is cancelled.
report-join-request =
    { $name } asks to join.
    Words: { $words }{ $has_looks_like ->
        [yes] {"\u000A"}Careful: its name looks like that of { $looks_like }, which is in the group already. Only the words tell which device this is.
       *[no] {""}
    }
report-stale-request =
    .status = { $name } asked with an earlier invitation, { $reason ->
            [accepted] which has admitted another device
           *[closed] which is closed
        }. Give it a new one with `sealpost pair`.
report-admission-dropped =
    .status = { $name } is not in the group after all: { $reason ->
            [groupFull] others were admitted at the same time, and the group is full.
           *[removed] it was removed meanwhile.
        }
report-accepted = { $name } is in the group{ $delivered ->
        [yes] .
       *[no] , but the relay doesn't have its admission yet. { -goes-later }
    }
report-dismissed = { $name } was declined.
report-relay = Relay: { $host }, ports { $receive_port } and { $push_port }, key { $fingerprint }
report-words = Words: { $words }
report-pending = { $on_relay ->
        [yes] The request is on the relay and waits to be accepted. `sealpost join` resumes it.
       *[no] The request is stored here, but the relay doesn't have it yet. It goes out while `sealpost join` runs and reaches the relay.
    }
report-join-progress =
    .status = { $state ->
            [queued] The request waits here until it reaches the relay{ reason-suffix }
            [sending] The request is on its way to the relay.
            [on_relay] The request is on the relay. Waiting for somebody to accept it on the other device. If the invitation has closed, ask for a new one and run `sealpost join` with it.
            [admitted] The other device has admitted this one.
           *[refused] The relay refused the request.
        }
report-joined = This device is in the group, together with { devices }.
report-cancelled = The join is cancelled.
report-queued = { $message_id }
report-kept-here = { $message_id }
    .status = Kept here: no other computer is in the group yet. One that joins later gets it only with `sealpost pair --history`.
report-delivery =
    .status = on relay for { $on_relay } of { $of }{ $failed ->
            [0] {""}
           *[other] , failed for { $failed }
        }{ $has_here ->
            [yes] ; still on this computer for { $here }
           *[no] {""}
        }
report-message-left =
    .status = It has left this computer.
report-message = { $position }  { $sent_at_ms }  { $own ->
        [yes] you
       *[no] { $author_name }
    }{ $has_via ->
        [yes] {" "}· from { $via }
       *[no] {""}
    }{ $has_to ->
        [yes] { $to }
       *[no] {""}
    }{ $has_files ->
        [yes] {" "}[files]
       *[no] {""}
    }{ $has_reply_to ->
        [yes] {" "}[{ $reply_to }]
       *[no] {""}
    }{ $has_edited ->
        [yes] {" "}[edited]
       *[no] {""}
    }{ $has_passed_on_by ->
        [yes] {" "}[passed on by { $passed_on_by }]
       *[no] {""}
    }{ $has_disappears_at_ms ->
        [yes] {" "}[disappears { $disappears_at_ms }]
       *[no] {""}
    }: { $has_text ->
        [yes] { $text }
       *[no] (a message that this version can't show)
    }{ $has_reactions ->
        [yes] { $reactions }
       *[no] {""}
    }{ $has_deliveries ->
        [yes] { $deliveries }
       *[no] {""}
    }
report-message-to = {" "}[to { $name }]
report-message-reply_to = reply to { $has_position ->
        [yes] { $position }
       *[no] a message that isn't here
    }
report-message-reactions = {"\u000A  "}{ $emoji } { $name }
report-message-edited = { $position }  edited: { $text }
report-message-reacted = { $position }  { $has_reactions ->
        [yes] reactions:{ $reactions }
       *[no] no reactions any more
    }
report-message-reacted-reactions = {"  "}{ $emoji } { $name }
report-message-deleted = { $position }  deleted
report-delivered =
    .status = delivered to { $delivered } of { $of }{ $has_silent ->
            [yes] ; no receipt will come from { $silent }
           *[no] {""}
        }
report-reacted = { $has_emoji ->
        [yes] Reacted with { $emoji }
       *[no] The reaction was taken back
    }{ change-told }
report-edited = The message was edited{ change-told }{ change-kept }
report-deleted = { $local ->
        [yes] The message was deleted on this device.
       *[no] The message was deleted for everybody{ change-told }{ change-kept }
    }
report-timer = { $has_lifetime ->
        [yes] New messages disappear after { $lifetime }
       *[no] Messages don't disappear
    }{ change-told }{ change-kept }
report-cleared = The group's messages were deleted on this device.
report-receipts = { $receipts ->
        [off] This device sends no receipts. Members can still tell when it is online.
        [read] This device sends delivery and read receipts.
       *[delivery] This device sends delivery receipts, and no read receipts.
    }
report-device-renamed = This device is now called { $name }{ change-told }
report-history-sent = { $messages ->
        [0] There are no earlier messages to pass on.
       *[other] { $uploaded ->
            [yes] The earlier messages ({ $messages }) are on the relay. { $has_pending ->
                [yes] Their key stays here until { $name } has answered. Keep `sealpost tail` or `sealpost daemon` running on both devices.
               *[no] { $name } gets them when it next receives.
            }
           *[no] The earlier messages ({ $messages }) aren't on the relay yet. They go out while `sealpost tail` or `sealpost daemon` runs.
        }
    }
change-told = { $told ->
        [yes] .
       *[no] , but the relay doesn't have the update for the others yet. { -goes-later }
    }
change-kept = { $has_keepers ->
        [yes] {" "}These members aren't known to run a version that applies this, and may keep the original: { $keepers }.
       *[no] {""}
    }
lifetime-seconds = { $count ->
        [one] 1 second
       *[other] { $count } seconds
    }
lifetime-minutes = { $count ->
        [one] 1 minute
       *[other] { $count } minutes
    }
lifetime-hours = { $count ->
        [one] 1 hour
       *[other] { $count } hours
    }
lifetime-days = { $count ->
        [one] 1 day
       *[other] { $count } days
    }
lifetime-weeks = { $count ->
        [one] 1 week
       *[other] { $count } weeks
    }
report-transfer =
    { $position }  { $sent_at_ms }  { $own ->
        [yes] you
       *[no] { $author_name }
    }: { $text }
    {"  "}{ $standing ->
        [saved] saved: { $place }
        [sent] uploaded{ $has_downloaders ->
            [yes] ; downloaded by { $downloaders }
           *[no] {""}
        }{ $is_kept ->
            [no] ; no copy in the profile
           *[yes] {""}
        }
        [alone] not uploaded: no other computer was in the group
        [kept] downloaded; `sealpost save { $position }` saves it
        [unfinished] unfinished, { $progress }; `sealpost files resume { $position }` continues it
        [paused] paused, { $progress }; `sealpost files resume { $position }` continues it
        [failed] failed: { $cause }{ $has_place ->
            [yes] {" "}Saved before: { $place }
           *[no] {""}
        }
        [waiting] waiting, { $progress }. { transfer-wait }.{ $has_place ->
            [yes] {" "}Saved: { $place }
           *[no] {""}
        }
        [uploading] uploading, { $progress }
        [downloading] downloading, { $progress }
        [saving] saving, { $progress }
       *[offered] not downloaded; `sealpost save { $position }` saves it
    }
report-saved = { $path }
report-auto-save = { $has_folder ->
        [yes] While the daemon or the app runs, new files are saved in { $folder }
       *[no] Files aren't saved automatically
    }
report-files-freed = Freed { $freed }. The remaining copies take { $used }.{ $dropped_duplicates ->
        [yes] {"\u000A"}The files that you saved or sent weren't touched. Where a copy went, they are now the only ones on this computer.
       *[no] {""}
    }{ $copies_count ->
        [0] {""}
       *[other] {"\u000A"}These stay, because each may be the last one or is still needed:{ $copies }{ $unlisted ->
            [0] {""}
           *[other] {"\u000A  "}and { $unlisted } more
        }{"\u000A"}`sealpost files free POSITION --group NAME` deletes one of them.
    }
report-files-freed-copies = {"\u000A  "}{ $group }, position { $position }: { $name }{ $others ->
        [0] {""}
       *[other] {" "}and { $others } more
    } ({ $size })
report-group-storage = { $name }: messages { $messages }, copies of files { $files }{ storage-freeable }
report-storage = Total: messages { $messages }, copies of files { $files }{ storage-freeable }
    .status = { $keep_once ->
        [yes] Files are kept once. Freed { $freed }.
       *[no] `sealpost storage --keep-once on` deletes Sealpost's own copy of a file after 30 days if you have that file in a safe place. Your files are never touched.
    }
storage-freeable = { $freeable_bytes ->
        [0] {""}
       *[other] {" "}({ $freeable } could be freed)
    }
report-message-deliveries = {"\u000A    "}-> { $name }: { $state ->
        [on_relay] { $has_delivered_at_ms ->
            [yes] { $has_read_at_ms ->
                [yes] read
               *[no] delivered
            }
           *[no] on the relay
        }
        [withdrawn] taken back, no longer in the group together
       *[other] { $state }
    }{ reason-suffix }{ rejection-suffix }
report-issue =
    .status = Delivery issue: { $explained }
report-delivery-issue = { $id }  { $at_ms }  Delivery issue: { $issue ->
        [memberSilent] Not heard from { $name } since { $silent_at_ms }.{ member-missed } If it is only off, start Sealpost there. If it is gone for good, remove it:{"\u000A    "}sealpost remove -- { $member }
        [memberClock] The clocks of this device and { $name } differ by about { $days } days, so messages are refused. Its clock is { $direction ->
            [ahead] ahead of
           *[behind] behind
        } this one.{ member-missed } Check the date on both, and correct the wrong one.
        [memberOutdated] { $name } needs an update, so messages for it wait for up to 30 days.{ member-missed } Update Sealpost there and start it, or remove that device.
        [memberHeld] { $reporter_name } says that { $name } was removed, so messages for { $name } wait.{ member-missed } Start Sealpost on { $reporter_name } to finish this. If that doesn't help, remove the one that doesn't belong in the group.
        [memberRestored] { $name } was restored from an older copy, and lacks { member-lacks } from this device. A thief with such a copy would look the same. If you know of the restore, send what it lacks:{"\u000A    "}sealpost issues retry { $id }
        [memberJoined] This device wrote { member-lacks } before it had heard of { $name }, and can't tell yet whether { $name } had joined by then. That is usually settled once the others are online. Dismiss this to send nothing, or send now:{"\u000A    "}sealpost issues retry { $id }
        [memberMissed] { $name } has missed messages.{ member-missed } Send again what still matters.
       *[other] { $explained }
    }{ $has_message_id ->
        [yes] {"\u000A    "}{ $message_id }{ $has_position ->
            [yes] , position { $position }
           *[no] {""}
        }
       *[no] {""}
    }{ $has_from_at_ms ->
        [yes] {"\u000A    "}{ $from_at_ms } to { $until_at_ms }
       *[no] {""}
    }
member-lacks = { $messages ->
        [one] 1 message
       *[other] { $messages } messages
    }
member-missed = { $count ->
        [0] {""}
        [one] {" "}1 message for it expired after 30 days.
       *[other] {" "}{ $count } messages for it expired after 30 days.
    }
note-messages-expired = Delivery issue: one or more messages expired before the relay took them for every device. `sealpost issues` has the details.
note-not-told = { $name } may not have been told, because its inbox on the relay was full. If it is used again, check the group there.
report-status =
    .status = Status: { $status_words }{ reason-suffix }
report-backup = The backup is written: { $groups ->
        [one] 1 group
       *[other] { $groups } groups
    }, { message-count }. Nobody can open it without its passphrase, not even you.
report-backup-files = It has the files of { message-count } ({ $size }).
report-backup-missing = Not included: { $names } ({ $group_name }, position { $position })
report-backup-kept = The earlier backup is now { $file }, because { $reason ->
        [passphrase] this passphrase doesn't open it
        [unreadable] it can't be read
        [groups] it has a group that the new one lacks
        [messages] it has messages that the new one lacks
        [phones] it has the phones, whose data here is damaged
       *[files] it has files that the new one lacks
    }.
report-restored = The backup of { $made_at_ms } is restored: { $groups_count ->
        [one] 1 group
       *[other] { $groups_count } groups
    }, { message-count }; in `group list`: { $groups }.{ $continued_count ->
        [0] {""}
       *[other] {" "}You can write again in: { $continued }.
    }{ $ended ->
        [0] {""}
       *[other] {" "}To continue a group with other computers, ask a member for an invitation and run `sealpost join` with it.
    }{ $phones_count ->
        [0] {""}
       *[other] {" "}Start `sealpost daemon` or the app, and pair each phone with `sealpost phone pair --again NAME`: { $phone_names }.
    }
report-checked-file = { $state ->
        [damaged] Damaged: { $path }. { $why }
        [setAside] Set aside: { $path }. { $why }
        [repaired] Repaired from its second copy: { $path }. There is nothing to do.
        [kept] Set aside earlier: { $path }. Delete it when you no longer need it.
       *[foreign] Ignored, because Sealpost didn't write it: { $path }. Delete it, or give it the name of the file that it should replace.
    }
report-checked = No file in use is damaged.
report-separated = This copy is now a device of its own. Join its groups again with `sealpost join`, and pair its phones again.
report-export = { $number }  { $name }  { message-count }{ $complete ->
        [no] ; the rest can no longer be read
       *[yes] {""}
    }
report-relay-running =
    The relay is running. Its address:

    { $address }
    { $has_web_url ->
        [yes] {"\u000A"}For links to phones and other paired devices:{"\u000A\u000A"}{ $web_url }{"\u000A"}
       *[no] {""}
    }
report-relay-stopped = The relay stopped.
report-relay-outside = { $state ->
        [off] { $has_chosen_address ->
            [yes] Sealpost doesn't ask the router to forward the relay's ports. Forward them by hand, or run `sealpost relay outside on`.
           *[no] The relay isn't reachable from outside. `sealpost relay outside on` asks the router to forward its ports.
        }
        [relayOff] The router will forward the relay's ports while the app or `sealpost daemon` runs the relay.
        [on] The relay is reachable from outside at { $address }
       *[other] The router doesn't forward the relay's ports yet. Sealpost asks again every minute.
    }{ $has_chosen_address ->
        [yes] {"\u000A"}Members are told the outside address { $chosen_address }.
       *[no] {""}
    }
report-proxy = { $source ->
        [none] No proxy is set.
       *[other] { $has_url ->
            [yes] Connections go through { $url }{ $source ->
                    [environment] , as the environment says.
                   *[profile] {"."}
                }
           *[no] The proxy's address is invalid, so nothing can connect. Check https_proxy and all_proxy.
        }
    }
report-relay-users =
    { $private ->
        [yes] The relay is private: it serves this profile's groups and those that you allow.
       *[no] The relay is open to everybody who can reach it. `sealpost relay make-private` closes it.
    }
    { $own }{ $allowed }{ $unknown_devices ->
        [0] {""}
       *[other] {"\u000A"}Unregistered devices seen in the last 30 days: { $unknown_devices }. `sealpost relay make-private --keep-devices` registers them.
    }
report-relay-users-own = Own groups: { $groups_count }; devices: { $devices }; { $bytes } bytes waiting
report-relay-users-allowed = {"\u000A"}{ $name }: { $devices } of { $devices_max } devices; { $bytes } of { $bytes_max } bytes waiting
report-access-token = { $access_token }
    .status = This is the access token for { $name }. It is shown only once. Give it to the group's founder.
report-relay-key-replaced = { $address }
    .status = The relay has a new key. Give this address to every other device that uses it, for `sealpost group relay ADDRESS`.
report-token-revoked = The access token for { $name } is revoked.
report-token-saved = The access token is saved. The other members need none.
report-found-relay =
    { $name }
    {"  "}{ $address }
report-relay-step = { $label }{ $state ->
        [skipped] not tested
       *[other] { $state }
    }{ $has_took_ms ->
        [yes] {"  "}{ $took_ms } ms
       *[no] {""}
    }
relay-step = { $step ->
        [clock] Compare the clock
        [lookUp] Look up its name
        [connect] Connect to its receive port
        [protocol] Check that it is a relay
        [key] Check its key
        [pushPort] Connect to its push port
        [push] Send a test message
        [receive] Receive the test message
        [own] Open this device's inbox
       *[web] Connect to its web port
    }
report-diagnosis = { $ok ->
        [yes] { diagnosis-ok }
       *[no] {"\u000A"}{ remedy-place }:{ $commands }
    }
diagnosis-ok = { $has_full_inboxes ->
        [yes] The relay works, but some inboxes on it are full ({ $full_inboxes }). Messages to those devices wait until they connect.
       *[no] { $has_group_warnings ->
            [yes] The main relay works, but the group has the problems above.
           *[no] All is well with this relay.
        }
    }
report-group-diagnosis = {"\u000A"}The whole group:{ $relays }{ $has_silent_names ->
        [yes] {"\u000A    "}No answer from { $silent_names }: off, in need of an update, or without a relay in common with this computer.
       *[no] {""}
    }{ $outages }{"\u000A"}
report-group-diagnosis-relays = {"\u000A    "}{ $name }: { $has_reached_by ->
        [yes] reached by { $reached_by }{ $has_missed_by ->
            [yes] , but not by { $missed_by }
           *[no] {""}
        }
       *[no] not reached
    }{ $has_cause ->
        [yes] {"\u000A        "}{ $cause }{"\u000A        "}{ $action }{ $commands }
       *[no] { $has_missed_by ->
            [yes] {"\u000A        "}Run `sealpost doctor` on { $missed_by } for the cause.
           *[no] {""}
        }
    }
report-group-diagnosis-relays-commands = {"\u000A            "}({ $system }) { $command }
report-group-diagnosis-outages = {"\u000A    "}If { $off } goes off: { $sets ->
        [0] {""}
        [1] { $talking } can still talk.
       *[other] only these can talk among themselves: { $talking }.
    }{ $has_cut_off ->
        [yes] { $sets ->
            [0] {""}
           *[other] {" "}
        }{ $cut_off } { $certain ->
            [yes] will
           *[no] may
        } be cut off.{ $sets ->
            [0] {" "}Another relay that they all reach would prevent that.
           *[other] {""}
        }
       *[no] {""}
    }
remedy-place = { $mended_at ->
        [relay] On the relay's computer
       *[here] On this computer
    }
report-diagnosis-commands = {"\u000A    "}({ $system }) { $command }
report-phone =
    { $phone }  { $name }  { $has_last_contact_ms ->
        [yes] last seen { $last_contact_ms }
       *[no] not seen yet
    }{ $has_server ->
        [yes] {"  "}through { $server }
       *[no] {""}
    }
    {"  "}Status:        { $has_address_gone ->
        [yes] paired at { $address_gone }, which is no longer this computer's address; run `sealpost phone pair --again { $phone }`
       *[no] { phone-state }
    }
    {"  "}Groups:        { phone-groups }
    {"  "}Notifications: { phone-notifications }{ $has_notification_trouble ->
        [yes] ; the last one failed, because { phone-notification-trouble }
       *[no] {""}
    }{ $has_push_answer ->
        [yes] {"\u000A  "}Push service:  { $push_answer }
       *[no] {""}
    }{ $has_ntfy_answer ->
        [yes] {"\u000A  "}ntfy server:   { $ntfy_answer }
       *[no] {""}
    }
phone-state = { $state ->
        [unconfirmed] not seen since the relay lost its mailbox
        [lost] the relay has lost its mailbox; pair it again
        [unpairedThere] unpaired on the phone
        [broken] the link has failed; pair it again
       *[linked] paired{ $has_trouble ->
            [yes] , but { phone-trouble }
           *[no] {""}
        }
    }
phone-trouble = { $trouble ->
        [full] its mailbox is full until its page is opened
        [behind] many of its messages have yet to be processed
        [newer] its page is newer than this program
        [storage] this computer can't store its messages
        [serverUnreachable] its server can't be reached
       *[other] the relay doesn't serve its mailbox
    }
phone-groups = { $has_group_names ->
        [yes] { $group_names }
       *[no] none
    }{ $later_groups ->
        [yes] {" "}(new groups are added)
       *[no] {""}
    }
phone-notifications = { $push ->
        [yes] Web Push{ $ntfy ->
            [yes] {" "}and ntfy
           *[no] {""}
        }
       *[no] { $ntfy ->
            [yes] ntfy
           *[no] off
        }
    }
phone-notification-trouble = { $notification_trouble ->
        [hostNotAllowed] its service isn't in `sealpost phone push-hosts`
        [invalid] the subscription is invalid
        [gone] the subscription has ended
        [rateLimited] the service asked for a pause
        [unreachable] the service couldn't be reached
       *[other] the service refused it
    }
report-phone-code =
    Scan the code with the phone's camera, or open this link there, but not in a private tab. It is valid for 5 minutes and for one phone.{ $https ->
        [yes] {""}
       *[no] {"\u000A"}It uses plain HTTP, so pair only on a network that you trust. With --https, the page can also notify you and share files.
    }

    { $url }{"\u000A"}
report-phone-digits =
    Phone:  { $name }
    Groups: { phone-groups }
    Digits: { $digits }
report-phone-confirmed =
    .status = Confirmed here. Waiting for the phone.
report-phone-paired = Paired with { $name } (id { $phone }).
    .status = `sealpost phone open` shows the way back to its page.
report-phone-page =
    Scan the code, or open this address, on { $phone_names }. It only opens the page, and works for as long as the address stays.

    { $url }{"\u000A"}
report-phone-unpaired = { $name } is no longer paired.
report-phone-notified = The test for { $name } was accepted. Check that the phone shows it.
report-phone-address =
    HTTPS address: { $has_url ->
        [yes] { $url }
       *[no] none
    }
    Port:          { $has_port ->
        [yes] { $port }
       *[no] not chosen yet
    }
report-push-hosts = { $hosts }
report-link = { $link }  { $name }  { $has_problem ->
        [yes] { $problem }
       *[no] { link-state }
    }  { $has_last_contact_ms ->
        [yes] last seen { $last_contact_ms }
       *[no] not seen yet
    }{ $waiting ->
        [0] {""}
       *[other] {"  "}{ $waiting } waiting
    }{ $arrived ->
        [0] {""}
       *[other] {"  "}{ $arrived } new
    }{ $passed_over ->
        [0] {""}
       *[other] {"  "}{ $passed_over } unreadable
    }
link-state = { $state ->
        [pairing] is being paired
       *[other] works
    }
link-body = { $has_key ->
        [yes] {"["}{ $key }]{" "}
       *[no] {""}
    }{ $has_text ->
        [yes] { $text }
       *[no] (binary data; --json prints it)
    }
report-link-code =
    Scan this with the other device, or open it there. It is valid for 5 minutes and for one device. Only pair on a network that you trust.

    { $url }{"\u000A"}
report-link-relay = { $name } shows this code. Its relay: { $relay }
report-link-contact =
    .status = Another device has used the code.
report-link-digits = { $name } shows six digits. Here: { $digits }
report-link-confirmed =
    .status = Confirmed here. Waiting for the other device.
report-link-paired = Paired with { $name } (link { $link }).
report-link-renamed = The other device is now called { $name } here.
report-link-unpaired = The link to { $name } is gone{ $erased ->
        [yes] , here and at the relay.
       *[no] {" "}here. Its relay can't be reached now: for 30 days, each `sealpost link` command tries again to erase the mailbox there.
    }
report-link-ended =
    .status = { $reason ->
            [byPeer] { $name } has unpaired. The link's keys are deleted.
           *[other] The pairing with { $name } failed.
        }
report-link-queued = { $message_id }
report-link-sent = { $queued_at_ms }  { $state ->
        [waiting] waits here
        [on_relay] on the relay
        [collected] collected
       *[failed] failed: { link-failure }
    }  { link-body }
link-failure = { $reason ->
        [tooLarge] too large for the relay
        [expired] nobody collected it in 30 days
       *[other] the relay refused it
    }
report-link-received =
    .status = received by the other device  { link-body }
report-link-message = { $position }  { $sealed_at_ms }  { link-body }
report-wormhole-code = Code: { $code }
report-code-corrected =
    .status = Understood as { $code }.
report-wormhole-confirmed =
    .status = The other side is connected.
report-wormhole-text = { $text }
report-wormhole-offer =
    .status = { $is_folder ->
            [yes] Folder ({ $size }, { $file_count ->
                    [1] 1 file
                   *[other] { $file_count } files
                })
           *[no] File ({ $size })
        }: { $name }
report-wormhole-connected =
    .status = { $direct ->
            [yes] The connection is direct.
           *[no] The connection goes through a transit relay.
        }
report-wormhole-saved = { $path }
report-wormhole-received =
    .status = The other side has received it.
report-code-used =
    .status = The code was used: the other device has the invitation.
report-code-invitation =
    The code is used up. Its invitation stays valid while it is open on the other device:
    { $link }
report-kept-code = Code: { $code }
report-kept-made = { $name } is at the other end of { $wormhole }.
report-kept-wormhole = { $wormhole }  { $name }  { $has_problem ->
        [yes] { $problem }
       *[no] { wormhole-state }
    }  { $pending } pending, { $arrived } unread{ $has_untaken ->
        [yes] , { $untaken } perhaps never read
       *[no] {""}
    }{ $has_missed ->
        [yes] , { $missed } lost
       *[no] {""}
    }
wormhole-state = { $state ->
        [byCode] waits for the code
        [unheard] not seen yet
        [ending] is being ended
       *[other] works
    }
report-kept-queued =
    .status = Stored; it is sent until the other side has it.
report-kept-sent =
    .status = { $waiting ->
            [0] { wormhole-sent }
           *[other] It waits on this computer.
        }
wormhole-sent = { $on_relay ->
        [0] The other side has it.
       *[other] The relay has it.
    }
report-kept-message = { $text }
report-kept-missed =
    .status = { $count ->
            [one] 1 message from the other side is lost: nobody has it any more.
           *[other] { $count } messages from the other side are lost: nobody has them any more.
        }
report-kept-ended = { $told ->
        [yes] It has ended on both sides.
       *[no] It has ended here. The other side doesn't know yet.
    }
report-kept-moved = The wormhole uses that address from now on.

## Errors: what happened, why, and what to do. A part that is missing under `error-<code>` is taken
## from `source-<the client's code>`, and then from the window's texts in ../en.ftl. Write a part
## here only if the window has none for this error, or if the command line's has to differ.

error-internal = Something went wrong in Sealpost.
    .why = { $has_system ->
            [yes] { system-says }
           *[no] This is a bug in the program.
        }
    .action = Try again. If it happens again, please report it.
error-usage = The command line was not understood.
    .why = { $cause }
    .action = See `sealpost --help`.
error-interrupted = Interrupted.
    .why = The command was asked to stop.
    .action = { -unchanged }
error-output = The output can't be written.
    .why = { system-says }
    .action = Check the file or program that the output goes to. The command may have taken effect.
error-output-closed = The output was closed before the command finished.
    .why = The program that read it has exited.
    .action = Run the command again, and read its output.
error-input-unreadable = The input can't be read.
    .why = { system-says }
    .action = Check what is redirected into this command.
error-man-unwritable = The man pages can't be written.
    .why = { system-says }
    .action = Name a folder that you can write to.
error-no-answer = Nobody answered the question.
    .why = The input has ended, or has none of the offered answers.
    .action = Run this in a terminal, and compare what both screens show.
error-not-confirmed = Nothing was done.
    .why = { $reason ->
            [ended] The input has ended, or has none of the offered answers.
           *[no] The answer was no.
        }
    .action = Answer yes, or pass --yes, if you mean it.

## Profiles and keys

error-data-dir-unknown = There is no place for the data.
    .why = This user has no home folder.
    .action = Name a folder with --data-dir.
error-profile-missing = There is no profile called { $profile }.
    .why = None was made in this data directory.
    .action = Make it with `sealpost init`, or check --profile and --data-dir.
error-profile-in-use = The profile { $profile } is in use.
    .why = Another program has it open{ $has_pid ->
            [yes] {" "}(process { $pid })
           *[no] {""}
        }.
    .action = Close that program, or use another profile with --profile. { -unchanged }
error-profile-name =
    .action = Choose another name with --profile.
damaged-file = { $damaged ->
        [yes] A file of the profile is damaged: { $path }
       *[no] A file of the profile can't be opened without its key: { $path }
    }
    .why = { $damaged ->
            [yes] It is missing, empty, cut short or changed.
           *[no] The keychain or the key file lacks the profile's secret, or both sealed copies of this key are lost.
        }
    .action = { $damaged ->
            [yes] Put a good copy back.
           *[no] Bring the earlier keychain or key files back.
        } Otherwise run `sealpost check --set-aside`, which deletes nothing, and restore a backup.
error-files-damaged = { $count ->
        [one] 1 file of the profile is damaged.
       *[other] { $count } files of the profile are damaged.
    }
    .why = Each is named above.
    .action = Put good copies back. Otherwise run `sealpost check --set-aside`, which deletes nothing, and restore a backup.
error-profile-damaged =
    .why = Both profile.json and profile.json.copy are unreadable, or are missing while groups are there.
error-profile-unreadable = The profile can't be read.
    .why = { system-says }
    .action = Check the permissions of the data directory. { -unchanged }
error-api-unavailable = { $reason ->
        [lost] The program that held the profile exited before it answered.
        [owner] The profile's socket belongs to another user.
       *[listen] The profile's socket can't be created.
    }
    .why = { $reason ->
            [lost] It isn't known whether the command took effect.
            [owner] Only the user who runs the program that holds a profile may use it.
           *[listen] { system-says }
        }
    .action = { $reason ->
            [lost] Check, and run the command again if it didn't.
            [owner] Run this command as that user. { -unchanged }
           *[listen] Use a data directory on a local disk.
        }
error-key-store-chosen = The profile { $profile } already keeps its keys elsewhere.
    .why = The key store is chosen once.
    .action = Leave out --key-store, or create another profile with --profile. { -unchanged }
error-keychain-missing = There is no keychain.
    .why = No Secret Service answers here, or this logon has no Credential Manager.
    .action = Start a Secret Service, or create a profile with a key file: `sealpost init --profile NAME --key-store passphrase`.
error-keychain-locked = The keychain is locked.
    .why = It can't be unlocked from here, or nobody answered its prompt in time.
    .action = Unlock it and try again. A new profile can use a key file instead: `sealpost init --key-store passphrase`. { -unchanged }
error-keychain-dismissed = The keychain was not unlocked.
    .why = Its password prompt was dismissed.
    .action = Try again and unlock it. { -unchanged }
error-keychain-failed = The keychain failed.
    .why = It gave no reason.
    .action = Try again, and check whether other programs can use it.
error-keys-damaged = The stored keys are damaged.
    .why = Both `keys` and `keys.copy` in the profile's folder differ from what was written.
    .action = Put a good copy of either back. Otherwise rename the folder and restore a backup. No new keys were made.
error-keys-missing = The keys of this group are gone.
    .why = Its data is here, but the keychain or the key file has no keys for it.
    .action = Restore the keychain or the key file from a backup. No new keys were made.
error-keys-of-other-profile = The stored keys belong to another profile.
    .why = The profile was copied or moved without its keys.
    .action = Use the profile that they belong to. No new keys were made.
error-key-file =
    .why = { system-says }
    .action = Check that it exists and that you may read and write it.
error-key-file-exposed =
    .why = Its mode is { $mode }; only its owner may read it.
    .action = Run `chmod 600` on the key file, and consider who may have read it.
error-key-file-there = A key file exists already.
    .why = A new one would replace its keys.
    .action = Use it, or create another profile with --profile. { -unchanged }
error-wrong-passphrase =
    .action = Try again, or check SEALPOST_PASSPHRASE. { -unchanged }
error-passphrase-missing = { $secret ->
        [backup] The backup needs its passphrase.
       *[keys] The key file needs its passphrase.
    }
    .why = There is no terminal to ask at, and the variable for it is not set.
    .action = { $secret ->
            [backup] Run this in a terminal, use --passphrase-file, or set SEALPOST_BACKUP_PASSPHRASE.
           *[keys] Run this in a terminal, or set SEALPOST_PASSPHRASE.
        }
error-passphrase-differs = The two passphrases differ.
    .why = At least one of them was mistyped.
    .action = Run the command again. Nothing was written.
error-passphrase-file = The passphrase file can't be used.
    .why = { $reason ->
            [encoding] It is not valid UTF-8 or UTF-16.
            [long] Its first line is longer than { $max } bytes.
           *[system] { system-says }
        }
    .action = Check the file named by --passphrase-file. { -unchanged }
error-passphrase-not-utf8 = The passphrase can't be used.
    .why = { $variable } is not valid UTF-8.
    .action = Set it again in a UTF-8 locale. { -unchanged }

## Backups and stored data

error-backup-incomplete = The backup doesn't hold every group.
    .why = Groups that could not be opened: { $count }; see above.
    .action = `sealpost export` prints what can be read of them.
error-backup-running = The backup can't be restored now.
    .why = This profile is being backed up.
    .action = Wait for that backup to end, or restore into another profile. { -unchanged }
error-backup-unreadable =
    .why = { system-says }
    .action = Check the file's name and permissions. { -unchanged }
error-backup-unwritable =
    .why = { system-says }
    .action = Choose another place. Any earlier backup is still there.
error-scratch = There is no room to read the data in.
    .why = { system-says }
    .action = Set TMPDIR to a folder with free space. { -unchanged }
error-data-unavailable =
    .why = The system refused, or the disk failed.
    .action = Check the permissions and the disk of the data directory.
error-data-in-use =
    .action = Close that program and try again. { -unchanged }
error-sequence-exhausted = This device can't send any more.
    .why = It has used the last sequence number.
    .action = Join the group again as a new device.

## Groups and members

error-group-none = There is no group yet.
    .why = This profile has created none and joined none.
    .action = Create one with `sealpost group new`, or join one with `sealpost join`.
error-group-unknown = There is no such group.
    .why = No group of this profile has this name or number.
    .action = `sealpost group list` shows the groups.
error-group-needed =
    .why = This profile has { $count } groups.
    .action = Name one with --group; `sealpost group list` shows them.
error-group-ambiguous =
    .action = Use its number with --group; `sealpost group list` shows it.
error-group-full =
    .action = Remove a device first with `sealpost remove`.
error-already-in-group =
    .action = `sealpost group list` shows the group.
error-not-a-member =
    .why = { $status ->
            [pendingJoin] The other device hasn't admitted it yet.
            [leaving] It is leaving the group.
            [destroying] The group is being destroyed.
           *[other] { $ended ->
                [yes] { error-group-ended.why }
               *[no] Nobody else has joined yet, or this device has left or was removed.
            }
        }
    .action = { $status ->
            [pendingJoin] Run `sealpost join` to wait for that.
            [leaving] `sealpost leave` finishes that; then join a group again.
            [destroying] `sealpost group destroy` finishes that.
           *[other] { $ended ->
                [yes] { error-group-ended.action }
               *[no] Invite a device with `sealpost pair`, or join with `sealpost join`.
            }
        }
error-not-listed =
    .action = Run `sealpost tail` until the others have been online, then try again.
error-manifest-awaited =
    .action = Run `sealpost tail` for a while, then try again. After `sealpost leave`, the device leaves by itself once the update is here.
error-member-unknown = There is no such member.
    .why = Nobody else in the group has this id or name.
    .action = `sealpost members` shows the members. { -unchanged }
error-addressee-unknown =
    .action = `sealpost members` shows the devices.
error-addressee-ambiguous =
    .action = Name a phone as COMPUTER/PHONE, or a computer by its id; `sealpost members` shows both.
error-member-ambiguous = It isn't clear which device is meant.
    .why = More than one member has this name.
    .action = Give its id; `sealpost members` shows it. { -unchanged }
error-nobody-to-compare = There is nobody to compare with.
    .why = No other device is in the group.
    .action = Invite one with `sealpost pair`.
error-nobody-to-leave-for = The message was not sent, because it could never leave this computer.
    .why = No other computer is in the group.
    .action = Invite one with `sealpost pair`, or leave out `--left`.
error-nobody-to-confirm = The message was not sent, because nobody could confirm it.
    .why = No other computer is in the group.
    .action = Invite one with `sealpost pair`, or leave out `--delivered`.
error-phone-confirms-nothing = The message was not sent, because a phone can't be waited for.
    .why = A phone gets messages from its computer, and sends no receipt.
    .action = Leave out `--delivered`. For this computer's own phones, leave out `--left` too.
error-messages-unsent =
    .action = Let the app or the daemon run until `sealpost status` shows that nothing waits, or run `sealpost files resume` for an upload. { $reason ->
            [deleting] To give the upload up, run `sealpost files cancel` first.
           *[other] To give up instead, add `--drop-unsent`.
        }
error-not-leaving = This device is not leaving the group.
    .why = `forget` only stops the wait for the relay after leaving.
    .action = Leave first, with `sealpost leave`. { -unchanged }
error-issue-unknown = There is no such delivery issue.
    .why = No issue of this group has this number; it may be dismissed already.
    .action = `sealpost issues` shows the numbers.
error-issue-without-retry = This issue has nothing to send.
    .why = No issue with this number offers to send messages; it may be settled already.
    .action = `sealpost issues` shows the numbers.

## Sending

error-text-empty =
    .action = Give a text, or - to read it from the input. Nothing was sent.
error-text-not-utf8 = The input can't be sent.
    .why = It is not valid UTF-8 (line { $line }).
    .action = Convert it first, for example with iconv. That text was not sent.
error-text-too-large = The text is too long.
    .why = { $has_max ->
            [yes] The limit is { $max } bytes.
           *[no] It exceeds the relay's size limit.
        }
    .action = { $has_takes_files ->
            [yes] Send it as a file, with `sealpost send --file - --name NAME.txt`, or in parts.
           *[no] Send it in parts.
        } None of it was sent.
error-send-failed = { $has_reason ->
        [yes] The message will not arrive.
       *[no] { recipients-missed }
    }
    .why = { $reason ->
            [tooLarge] It is too large for the relay.
            [expired] The other device has not collected it for 30 days.
            [malformed] The relay refused it for good.
           *[other] The relay refused it for good, or they have left the group.
        }
    .action = { $has_reason ->
            [yes] `sealpost link outbox` shows it; `--dismiss` removes it.
           *[no] `sealpost messages` shows which and why.
        }
recipients-missed = { $of ->
        [0] The message will not reach any of its recipients.
       *[other] The message will not reach { $failed } of { $of } devices.
    }
error-clock-refuses = The clock of { $names } was over 60 days ahead of this computer's at the last contact.
    .why = The message is refused there as too old until the wrong clock is corrected.
    .action = Check the date on both devices, and switch on automatic time.
error-reported-removed = The message isn't sent to { $names } for now.
    .why = Another member has reported a removal that this computer doesn't know of.
    .action = Run `sealpost issues` to see which member has to come online.
error-member-outdated = The message isn't sent to { $names } for now.
    .why = That computer needs an update. The message waits for up to 30 days.
    .action = Update Sealpost there and start it.
error-relay-slow = { $target ->
        [link] The other device has not confirmed it yet.
       *[group] The relay has not confirmed it yet.
    }
    .why = { $target ->
            [link] It may be slow or offline.
           *[group] It may be slow or offline, or this computer stands in and a recipient is off.
        }
    .action = Wait.
error-still-waiting = { $target ->
        [link] The other device does not have the message yet.
       *[group] The message still waits here for at least one device.
    }
    .why = { $has_cause ->
            [yes] { $cause }
           *[no] The command was interrupted.
        }
    .action = Don't send it again: it is stored. { $target ->
            [link] It goes out while any `sealpost link` command runs; `sealpost link outbox` shows how far it is.
           *[group] { -goes-later }
        }
error-not-confirmed-yet = The message is on the relay, but not everybody has confirmed it yet.
    .why = { $has_names ->
            [yes] No confirmation has come from { $names }, which may be offline. Files count once they are downloaded, which a device with receipts off doesn't report.
           *[no] The confirmations couldn't be fetched from the relay.
        }
    .action = Don't send it again: it arrives when they connect. `sealpost tail --json` prints the receipts.
error-recipient-gone = The message will never be confirmed by { $names }.
    .why = That device or this one has left the group, or was removed.
    .action = The other recipients still get it. `sealpost messages` shows how far it is for each.
error-not-left-yet = The message hasn't left this computer yet.
    .why = It waits here for { $names }. A device that is off collects it later, and a large file has to be saved there.
    .action = Don't send it again. Keep the app or the daemon running until `sealpost status` shows that nothing waits on this computer.
error-history-not-sent = The device is in the group, but gets no earlier messages.
    .why = { $has_cause ->
            [yes] { $cause }
           *[no] The relay refused the upload.
        }
    .action = The relay has to accept files. To try again, let the device leave, and pair it again.
error-message-unknown = There is no such message.
    .why = It was deleted or has disappeared, or the ID is from another group.
    .action = Give a position from `sealpost messages`, or a whole Message ID.
error-message-not-own =
    .why = Only its author can edit a message or delete it for everybody. A device that leaves and joins again counts as another one.
    .action = `sealpost delete --local` deletes it on this device.
error-words-open = The message is not on the relay yet.
    .why = { -held }
    .action = { -held-action }

## Files

error-file-missing = { the-file } doesn't exist.
    .why = The path is misspelt, the file was moved or deleted, or its drive is disconnected.
    .action = { $has_position ->
            [yes] Put it back
           *[no] Check the path
        }, { then-retry }.
error-file-unreadable = { the-file } can't be read.
    .why = { $has_system ->
            [yes] { system-says }
           *[no] It may belong to someone else, or its drive has failed.
        }
    .action = { $has_position ->
            [yes] Check its permissions
           *[no] Check its permissions or pass --skip-unreadable
        }, { then-retry }.
error-file-changed = { the-file } changed while it was being sent.
error-file-not-regular = { the-file } is not a regular file or a folder.
    .action = Pipe its contents into `sealpost send --file - --name NAME`.
error-file-name-not-unicode = { the-file } has a name that isn't valid Unicode.
    .action = Rename it, for example with convmv, send an archive, or pass --skip-unreadable. Nothing was sent.
error-files-too-deep =
    .why = { the-file } is inside more folders than other devices would create.
error-relay-no-files =
    .action = Ask the operator to make it private or to give files a quota: `files.max_bytes`, or `--files-max-bytes` for `sealpost relay run`.
error-relay-too-old-for-files =
    .action = Ask its operator to update it, or move the group with `sealpost group relay`.
error-relay-files-full = The relay has no room for the files.
    .why = { $has_room_held_for ->
            [yes] It is full of files for { $room_held_for }.
           *[no] Its space for files, or this group's share of it, is used up.
        }
    .action = Don't send them again: they stay queued. Wait until the others have downloaded earlier files, or ask its operator for more space; { then-retry }.
error-relay-files-not-registered = The relay doesn't take files from this device.
    .why = It is private, and this device isn't registered there.
    .action = Don't send them again: they stay queued. Enter an access token with `sealpost group token`, { then-retry }.
error-transfer-unfinished = Transfer { $position } is not finished: { $progress }.
    .why = { transfer-wait }.
    .action = { transfer-continue }
error-transfer-disk-full = Transfer { $position } is not finished: { $progress }.
    .why = The disk is full. What was written so far is kept.
    .action = Free some space, { then-retry }.
error-transfer-paused = Transfer { $position } is paused.
    .why = Another command or the window paused it.
    .action = `sealpost files resume { $position }` continues it.
error-transfer-cancelled = { the-transfer } was cancelled.
    .why = { $has_source ->
            [yes] The sender withdrew it from the relay.
           *[no] Another command or the window cancelled it.
        }
    .action = { $has_source ->
            [yes] If the files are still needed, they have to be sent again.
           *[no] `sealpost save { $position }` starts it again.
        }
error-copy-needed =
    .action = Let it finish with `sealpost files resume { $position }`, or give it up with `sealpost files cancel { $position }`. Then try again.
error-transfer-damaged = { the-transfer } is damaged.
error-transfer-expired = { the-transfer } has expired.
error-transfer-released = { the-transfer } is no longer on the relay.
    .action = Use the copy that `sealpost files` names, or ask for the files again.
error-transfer-member-removed = { the-transfer } was ended.
error-transfer-unknown = There are no files at this position.
    .why = The message holds none, was deleted or hasn't arrived.
    .action = `sealpost files` lists the positions.
error-transfer-none = No files have arrived.
    .why = { $has_cause ->
            [yes] { $cause }
           *[no] No other device has sent any that reached this one.
        }
    .action = `sealpost save --wait SECONDS` and `sealpost tail --save-to DIR` wait for them.
error-save-failed = { $has_path ->
        [yes] { $path } can't be written.
       *[no] The files can't be saved in that folder.
    }
    .why = { $has_system ->
            [yes] { system-says }
           *[no] { $reason ->
                    [nameNotUnicode] Its path isn't valid Unicode.
                    [driveUnmounted] Its drive is no longer mounted.
                    [driveFull] Its drive is full.
                    [noInodes] Its drive has run out of inodes, so it takes no further file even if it has free space.
                    [tooLargeForDrive] Its drive doesn't take a file of this size. FAT32, for example, holds less than 4 GiB in one file.
                   *[other] It may be gone, read-only or someone else's, or its file system refuses a name or a size.
                }
        }
    .action = Check the folder and try again, or name another one.
error-save-folder-missing = The folder for saving automatically isn't there{ at-path }.
error-save-folder-full = The folder for saving automatically is full{ at-path }.
error-save-folder-unwritable = Saving automatically can't write{ $has_path ->
        [yes] {" "}to { $path }
       *[no] {" "}to its folder
    }.
error-save-folder-out-of-reach = The daemon or the app can't save in { $path }.
    .why = { -out-of-reach }
    .action = Name a folder that it can write to, or run `sealpost tail --save-to DIR` here.
error-backup-out-of-reach = The daemon or the app can't write { $path }.
    .why = { -out-of-reach }
    .action = Run `sealpost backup - > FILE`, or name another folder. { -unchanged }
error-save-name = That name can't be used.
    .why = `--name` takes a name without a folder, for a single file or folder that is saved into a folder.
    .action = Leave it out, and name the folder with `--to`.
error-save-not-one-file = These files can't be written to the output.
    .why = The message holds a folder, or several files.
    .action = Name a folder with `--to`.
error-save-to-terminal = The file was not written to the terminal.
    .why = It may contain commands that a terminal would act on.
    .action = Redirect the output, or pipe it into a program such as `less`.
error-transfer-deleted = Transfer { $position } was not saved.
    .why = Its message was deleted before the files had arrived.
    .action = If the files are still needed, they have to be sent again.
error-saves-unfinished = Some files are not saved yet.
    .why = The command was asked to stop.
    .action = Run it again to continue.
error-not-all-saved = Some files were not saved.
    .why = The errors above give the reasons.
    .action = `sealpost files` shows which. Running this command again retries only those.

## Inviting and joining

error-invitation-expired = The invitation has expired.
    .why = { $has_cause ->
            [yes] { $cause }
           *[no] No device was admitted while it was open.
        }
    .action = Run `sealpost pair` for a new one. A device that has asked with this one needs the new one too.
error-invitation-mark = The profile's folder can't be written.
    .why = { system-says }
    .action = Check the permissions and the disk of the data directory.
error-invitation-still-open = The invitation may still be open.
    .why = The program that shows it doesn't respond.
    .action = Stop the running `sealpost pair`.
error-no-invitation-open = No invitation is open.
    .why = No `sealpost pair` is running for this profile.
    .action = An invitation that the app shows is closed there.
error-pairing-cancelled = The invitation is cancelled.
    .why = { $reason ->
            [withdrawn] `sealpost pair --cancel` was run.
            [elsewhere] Another program that uses this profile closed it, or exited.
           *[interrupted] This command was interrupted.
        }
    .action = Run `sealpost pair` again for a new one.
error-pairing-closed =
    .action = Run `sealpost pair` again for a new one.
error-removed-before =
    .action = On that device, run `sealpost join --cancel` and join with a new invitation, which gives it new keys.
error-keys-mismatch =
    .action = { error-removed-before.action }
source-invitation-invalid =
    .action = Copy the whole invitation again, or have it sent again. Nothing was changed on this device.
source-relay-address-invalid =
    .action = Copy the address again, as `sealpost-relay address` prints it. Nothing was changed on this device.
error-invitation-unknown = This is not an invitation.
    .why = An invitation starts with trueseal://, and a pairing code with tsp1_.
error-invitation-cut = The end of the invitation is missing.
    .why = It names a relay, but has no pairing code after a #.
error-address-percent =
    .why = It contains a percent sign: another program has rewritten it.
error-address-key-missing =
    .why = The relay's key and an @ must come before the host.
error-address-weak-key =
    .why = This key would protect nothing.
error-address-path =
    .why = There is a path after the host; no address has one.
error-address-fragment =
    .why = It continues after a #, so it may be an invitation, which belongs to `sealpost join`.
error-code-missing = The pairing code is missing.
    .why = Nothing follows the #.
error-code-prefix = What follows the # is not a pairing code.
    .why = A pairing code starts with tsp1_.
error-code-appended = Something was added to the pairing code.
    .why = Another program appended to it, as some do to track links.
error-code-character = The pairing code contains a wrong character.
    .why = It has only letters, digits, - and _.
error-code-length = The pairing code has the wrong length.
    .why = It has { $found } characters where { $needed } are needed.
error-code-check = The pairing code has a mistake in it.
    .why = At least one character is not what was sent: the check inside the code doesn't fit.
error-code-weak-key = This pairing code can't be trusted.
    .why = It carries a key that would protect nothing.
    .action = Ask for a new invitation. Nothing was changed on this device.
error-relay-two = It isn't clear which relay is meant.
    .why = The invitation names one and --relay another.
    .action = Leave out --relay. { -unchanged }
error-relay-never-ran = This profile's key store has no relay key to replace.
    .why = Neither the app nor the daemon has run a relay with it.
    .action = Check --profile. For `sealpost relay run`, stop it and move relay/keypair.hex out of the profile's folder.
error-relay-needed = The pairing code names no relay.
    .why = It has no relay address in front.
    .action = Give the address with --relay, or ask for the whole invitation. { -unchanged }
error-relay-refused-by-you = The join is cancelled.
    .why = You declined the relay.
    .action = Nothing was sent, and nothing was changed on this device.
error-words-different = The join is cancelled.
    .why = The words differed: somebody may be in between, or another device was admitted.
    .action = Tell the other person, who should remove any unknown device with `sealpost remove`. Then start with a new invitation.
error-join-refused = The inviting device refused the request.
    .why = { $reason ->
            [used] Another device has already joined with this invitation.
            [declined] The request was declined there.
           *[closed] The invitation has expired or was closed.
        }
    .action = Run `sealpost join` with a new invitation, or `sealpost join --cancel` to give up.
error-join-refused-by-relay = The relay refused the request for good.
    .why = It claims that the request is malformed or too large.
    .action = Ask whoever runs the relay. { error-join-refused.action }
error-join-pending = The join stays pending.
    .why = This command was interrupted before this device was admitted.
    .action = Run `sealpost join` to resume, with a new invitation if the old one is closed, or `sealpost join --cancel` to give up.
error-no-join-waiting = No join is waiting.
    .why = This profile has no pending request.
    .action = Give an invitation: `sealpost join INVITATION`. To leave a group, run `sealpost leave`.
error-words-slow = { error-join-pending }
    .why = Computing the four words took too long. This computer may be busy or short of memory.
    .action = { error-join-pending.action }
error-join-needed = It isn't clear which join is meant.
    .why = More than one is waiting.
    .action = Name one with --group; `sealpost group list` shows their numbers.
error-group-ended = This device is no longer in the group.
    .why = { $reason ->
            [left] It has left.
            [destroyed] The group was destroyed.
            [admissionVoid] { error-join-void.why }
            [groupFull] { error-join-group-full.why }
            [storeReset] The group's data on this device was reset.
            [restored] The group was restored from a backup, which holds no membership.
            [separated] This copy of the profile was made a device of its own.
           *[removed] Another device removed it.
        }
    .action = { $reason ->
            [destroyed] Create or join another group.
           *[other] { -new-invitation }
        }
error-join-over = This device is not in the group.
    .why = The join was cancelled, or the group has ended for this device.
    .action = { -new-invitation }
error-join-removed = { error-join-over }
    .why = It was admitted, and then another device removed it.
    .action = { -new-invitation }
error-join-void = { error-join-over }
    .why = The device that admitted it was removed at the same time.
    .action = { -new-invitation }
error-join-group-full = { error-join-over }
    .why = The group was full: others were admitted at the same time.
    .action = Have somebody remove a device, then ask for a new invitation.
error-join-destroyed = { error-join-over }
    .why = The group was destroyed.
    .action = No action is needed.

## Short codes

error-web-needed = It isn't known which relay the code is for.
    .why = A short code doesn't name one.
    .action = Give the relay with --web, as in --web 192.0.2.7; `sealpost relays` lists those on this network. The code is still valid.
error-no-such-relay = No relay was chosen.
    .why = The list has none with this number.
    .action = Type a number from the list, or a relay's name or address.
error-code-empty =
    .why = The text is empty.
error-code-too-long =
    .why = It is too long.
error-code-blanks =
    .why = It contains spaces.
error-code-expired = The code is no longer valid.
    .why = { $gives ->
            [yes] Nobody used it in time.
           *[no] It has expired or was already used, or its number is wrong.
        }
    .action = Start again with a new code.
error-wormhole-no-text =
    .action = Ask for a new code, and pass `--to DIR` to receive files. `--accept` skips the question.
error-files-not-accepted = The files were declined, and nothing was saved.
    .why = { $answered ->
            [no] The input has ended, or has none of the offered answers.
           *[yes] The answer was no.
        }
    .action = If you want them, ask for a new code, and answer yes or pass --accept.
error-public-not-chosen = The link wasn't used, and no server was contacted.
    .why = It leads to the Magic Wormhole project's public servers, and you haven't agreed to use them.
    .action = Pass `--relay public` to agree, or `--relay URL` if the sender uses another server. The link is still valid.
error-wormhole-cancelled =
    .why = This command was interrupted.

## Relays

error-relay-name-not-found = The relay's name is not known.
    .why = Looking up its host name gave no address.
    .action = Check this computer's network, and the name in the relay's address.{ doctor-hint }
error-relay-refused = { $hosted ->
        [here] This computer's relay isn't running.
        [member] Sealpost's relay isn't running on { relay-host }.
       *[server] No relay runs at this address.
    }
    .why = { $hosted ->
            [here] It runs only in the app and in the daemon, and only while it is switched on.
            [member] That computer is on, but its app is closed or its relay is switched off.
           *[server] The computer is there, but nothing listens on the relay's port.
        }
    .action = { $hosted ->
            [here] { -start-daemon }
            [member] Open the app on that computer, or start `sealpost daemon` there.
           *[server] Start the relay, or check the ports in its address.{ doctor-hint }
        }
error-relay-no-answer = The relay doesn't answer.
    .why = Its computer is off, on another network, or behind a firewall.
    .action = Check this computer's network and whether the relay runs.{ doctor-hint }
error-relay-something-else = What answers there is not a relay.
    .why = { $has_program ->
            [yes] On the { port-name }, { other-program }.
           *[no] The port may belong to another program.
        }
    .action = Check the host and the ports in the relay's address.{ doctor-hint }
other-program = { $program ->
        [http] a web server answers
        [tls] a TLS server answers
        [ssh] an SSH server answers
        [silent] a program accepts the connection and sends nothing
        [closes] something accepts the connection and closes it: another program, or a relay at its connection limit
        [otherDoor] the relay's other port answers
        [otherRelay] another relay answers
       *[other] an unknown program answers
    }
error-relay-wrong-key = { $hosted ->
        [here] Another relay has this relay's ports.
        [member] Another relay answers at the last known address of { relay-host }.
       *[server] This is not the relay that the address names.
    }
    .why = { $hosted ->
            [here] Another user or profile on this computer runs a relay there.
            [member] Another computer has been given that address, or another user of that computer has the ports.
           *[server] A relay answers there, but it doesn't hold the key in the address. The address may be mistyped, the relay newly set up, or somebody may be in between.
        }
    .action = { $hosted ->
            [here] { -start-daemon } The relay then moves to free ports, or waits for its own.
            [member] Make sure that Sealpost runs there. This device keeps looking for it, and has sent nothing to the other relay.
           *[server] Ask whoever runs the relay for its address. Nothing was sent to this relay.{ doctor-hint }
        }
error-relay-missed =
    .why = They haven't approved its addresses, a firewall here blocks them, or they are in another network.
    .action = Run `sealpost doctor` on their computers. If this one has a firewall, open the relay's ports in it.
error-relay-needs-approval =
    .why = They came from another member, and may be in a private network.
    .action = Check and approve them with `sealpost group relays approve NAME`.
error-relay-not-found = The relay wasn't found.
    .why = It doesn't announce itself on this network, and its computer has stated no address.
error-relay-unavailable = The relay accepts no more devices at the moment.
    .why = It answers, but refuses new connections for now.
    .action = Wait a moment; Sealpost tries again.{ doctor-hint }
error-relay-lost = The connection to the relay was lost.
    .why = The network or the relay went away.
    .action = No action is needed: Sealpost tries again.{ doctor-hint }
error-relay-none = This group has no relay.
    .why = No address was ever given.
    .action = Join again with an invitation that names a relay.
error-relay-version = The relay uses another version of the protocol.
    .why = It supports Transport { $min } to { $max }.
    .action = Update whichever of the two is older.
error-relay-certificate = The relay's certificate is not trusted.
    .why = It has expired, is for another name, or is signed by an unknown authority.
    .action = Check the name in the address, have the certificate renewed, or install its authority here.
error-relay-off = The embedded relay isn't running.
    .why = It runs only in the app and in `sealpost daemon`, and only while it is switched on.
    .action = Start one of them.
error-relay-url = This is not the address of a relay's web port.
    .why = { $part ->
            [tooLong] It is too long.
            [scheme] It begins with neither http:// nor https://.
            [host] Its host is not valid.
            [port] Its port is not a number from 1 to 65535.
           *[path] Something follows the host and port that doesn't belong there.
        }
    .action = Give it as http://HOST:PORT, as `sealpost relay run --web-port` prints it. { -unchanged }
error-relays-none = No relay was found on this network.
    .why = { $blocked ->
            [yes] There is no network, or discovery is switched off.
           *[no] No relay announces itself, or this network isolates its devices.
        }
    .action = Use a relay's address or an invitation instead.
error-relay-no-network =
    .why = It is on no network, or on none from which the relay can be reached.
error-relay-wrong-port = The { port-name } in the address is not the relay's.
    .why = The relay answers on its other port.
error-relay-firewall = A firewall blocks the relay's { port-name }.
    .why = The relay's computer is there, but connections to this port are dropped or rejected.
error-relay-firewall-here =
    .why = The system refused the connection before anything was sent.
    .action = Allow outgoing connections for Sealpost in this computer's firewall. On a Mac, turn on Sealpost or the terminal in System Settings, under Privacy & Security, Local Network.
error-relay-isolated =
    .why = It is off or asleep, or the network isolates its devices, as guest networks do.
    .action = Wake that computer. If it is awake, use another network on both, or switch “client isolation” off in the router.
error-relay-no-answer-near =
    .why = It is off or asleep, its firewall drops connections, or the network isolates its devices.
    .action = Wake that computer. If it is awake, open the relay's ports in its firewall, and avoid guest networks.
error-relay-vpn =
    .why = The relay's address is on a local network, but the route there goes into a VPN.
error-relay-behind-vpn =
    .why = It is off, or isn't on the network behind the VPN.
    .action = Make sure that it is on. If it is near you, turn off the VPN.
error-relay-shared-address =
    .why = Addresses from 100.64.0.0 to 100.127.255.255 can't be reached from the internet.
error-access-token-needed =
    .action = { -ask-operator } Pass it with --token-file or in SEALPOST_ACCESS_TOKEN.
error-token-file = The access token can't be read.
    .why = { system-says }
    .action = Check the file named by --token-file. { -unchanged }
error-token-name-taken =
    .action = Choose another name, or run `sealpost relay revoke` first.
error-token-name-unknown =
    .action = `sealpost relay users` lists the names.
error-invitation-upstream =
    .action = Ask for an invitation from a device that runs Sealpost.
error-relay-rejects = { rejection }
    .why = Messages wait on the sending device and are retried; none is lost.
    .action = { $rejection ->
            [inboxFull] Start Sealpost on that device, so that it fetches its messages.
            [notRegistered] { -ask-operator } One member passes it to `sealpost group token`. The operator can also register the keys from `sealpost members --keys`.
            [tokenUnknown] { -ask-operator } One member passes it to `sealpost group token`.
            [deviceQuota] Remove a device, or ask the relay's operator for a token with a larger quota.
            [byteQuota] Start Sealpost on the devices that were away, or ask the relay's operator for a token with a larger quota.
            [relayFull] Ask the relay's operator to make room.
           *[other] Wait a moment. If it goes on, ask the relay's operator.
        }
error-relay-takes-nothing =
    .why = Its disk or one of its limits is used up.
error-relay-delivers-nothing =
    .why = The test's message was refused or did not come back in time.
error-relay-web-off = The relay's web port is not open.
    .why = Its other ports answer, but nothing listens on its web port.
    .action = Start the relay with `--web-port`, or with `listen_web` in its settings.
error-clock-off = This computer's clock is { $count } { $unit }{ $count ->
        [one] {""}
       *[other] s
    } { $behind ->
        [yes] behind
       *[no] ahead
    }{ $of ->
        [here] .
       *[other] , compared with the relay's.
    }
    .why = { $of ->
            [here] Others agree on what time it is.
            [relay] The relay's clock shows a time before this program existed.
           *[either] One of the two is wrong.
        }
error-port-in-use = The relay can't start: port { $port } is in use.
    .why = Another program listens on its { $listener } port.
    .action = { $has_standalone ->
            [yes] End that program, or choose another port with --{ $listener }-port.
           *[no] End that program. A running app or daemon then starts the relay by itself.
        }
error-port-forbidden =
    .action = Choose a port above 1023 with --{ $listener }-port.
error-port-unavailable = The relay can't start: its { $listener } port can't be opened.
    .why = { system-says }
    .action = Choose another port with --{ $listener }-port.
error-relay-key = The relay can't start: its key can't be used.
    .why = { system-says }
    .action = Restore the relay's keypair.hex from a backup: no device would know a new key.
error-relay-running =
    .action = Stop that relay, or use another profile with --profile.
error-relay-store =
    .why = { system-says }
    .action = Move the relay's inbox.db* away; the messages in them are then lost.
error-relay-store-too-new =
    .why = { system-says }
    .action = Update this program. { -unchanged }

## Phones

error-daemon-needed = Nothing serves this profile's phones.
    .why = Neither the daemon nor the app is running with the profile { $profile }.
    .action = Run `systemctl --user start sealpost` or `sealpost daemon`, or open the app. For the app's phones, add --profile default.
-start-daemon = Run `sealpost daemon` with the same profile, or open the app if this is the app's profile.
error-relay-needs-daemon = No device can join, because the group's relay is off.
    .why = That relay runs in the daemon or the app, and neither is running with the profile { $profile }.
    .action = { -start-daemon } Then try again.
error-temporary-folder = This computer's relay can't start.
    .why = Its temporary folder can't be created: { $system }.
    .action = Check the system's folder for temporary files, or name a relay with `--relay URL`.
error-daemon-too-old =
    .action = Restart it, for example with `systemctl --user restart sealpost`. A running `sealpost tail` counts too.
error-phones-need-relay =
    .action = Turn it on in the app, or run the daemon as `sealpost daemon --stand-in`.
error-phone-port-in-use = The port for phones, { $port }, can't be opened.
    .why = Another program listens on it, or this user may not.
    .action = Stop that program, or choose a port above 1023 with `sealpost phone address --port`. Phones that use plain HTTP then have to be paired again.
error-push-host-not-allowed =
    .action = If you trust it, run `sealpost phone push-hosts` with the current entries and this one.
error-phone-unknown = There is no such phone.
    .why = No phone of this profile has this name or id.
    .action = `sealpost phone list` shows the phones.
error-phone-page-none = There is no page to open.
    .why = The phone isn't paired, or was paired at an address that this computer no longer has.
    .action = Run `sealpost phone pair --again PHONE` for a phone in `sealpost phone list`, or `sealpost phone pair` for a new one.
error-phone-ambiguous = It isn't clear which phone is meant.
    .why = { $count } phones have this name.
    .action = Use its id; `sealpost phone list` shows it.
error-phone-code-expired = The code has expired.
    .why = No phone was paired within 5 minutes.
    .action = { -new-phone } If the phone couldn't open the page, check that the firewall allows the link's port.
error-phone-digits-differ = The digits differ, so the phone was not paired.
    .why = Somebody may be in between, or another phone has used the code.
    .action = Start again with `sealpost phone pair` on a network that you trust.
error-phone-pairing-cancelled = The pairing is cancelled.
    .why = This command was interrupted.
    .action = { -new-phone }
error-phone-pairing-lost = The pairing was cut off.
    .why = The daemon or the app has stopped.
    .action = Start it again. If `sealpost phone list` doesn't show the phone, pair it again.
error-phone-not-paired = No phone was paired.
    .why = { $reason ->
            [cancelled] The app or another command has cancelled or replaced the code.
            [twoDevices] Two devices used the code, so somebody else may have seen it.
            [mismatch] The phone couldn't be verified. Somebody may be in between.
            [phoneGaveUp] The pairing was cancelled on the phone.
            [doorClosed] The relay or the port for phones was switched off.
            [addressChanged] This computer's address has changed.
           *[other] The relay refused the pairing, or it couldn't be saved.
        }
    .action = { -new-phone }

## Links

error-link-none = There is no link yet.
    .why = This profile is paired with no device.
    .action = Pair one with `sealpost link new`, or with `sealpost link join` on the other side.
error-link-unknown = There is no such link.
    .why = No link of this profile has this name.
    .action = `sealpost link list` shows the links.
error-link-needed = It isn't clear which link is meant.
    .why = This profile has { $count } links.
    .action = Name one with --link; `sealpost link list` shows them.
error-link-ambiguous = It isn't clear which link is meant.
    .why = More than one device has this name.
    .action = Use the link's id with --link; `sealpost link list` shows it.
error-link-too-many = There are too many links.
    .why = A profile has at most { $max }.
    .action = Remove one first with `sealpost link unpair`.
error-link-code-empty = This pairing code can't be used.
    .why = The text is empty.
    .action = Scan the code again, or copy the whole address. { -unchanged }
error-link-code-address = { error-link-code-empty }
    .why = It doesn't begin with http:// or https://.
    .action = { error-link-code-empty.action }
error-link-code-page = { error-link-code-empty }
    .why = The address leads to another page.
    .action = { error-link-code-empty.action }
error-link-code-no-fragment = { error-link-code-empty }
    .why = The part after the # is missing; some programs drop it.
    .action = { error-link-code-empty.action }
error-link-code-version = { error-link-code-empty }
    .why = It is from another version.
    .action = Update whichever of the two programs is older. { -unchanged }
error-link-code-id = { error-link-code-empty }
    .why = Its id is incomplete.
    .action = { error-link-code-empty.action }
error-link-code-key = { error-link-code-empty }
    .why = Its key is incomplete.
    .action = { error-link-code-empty.action }
error-link-code-expiry = { error-link-code-empty }
    .why = Its expiry time is not valid.
    .action = { error-link-code-empty.action }
error-link-code-repeated = { error-link-code-empty }
    .why = A part of it appears twice.
    .action = { error-link-code-empty.action }
error-link-code-expired = The pairing code is no longer valid.
    .why = It is valid for 5 minutes, or the device that showed it has cancelled it.
    .action = { -new-link }
error-link-cancelled = The pairing is cancelled.
    .why = It was stopped on this device.
    .action = { -new-link }
error-link-peer-cancelled = The other device has ended the pairing.
    .why = It was cancelled there, or the digits differed.
    .action = { -new-link }
error-link-digits-differ = The digits differ, so the devices were not paired.
    .why = Somebody may be in between, or the other screen shows another pairing.
    .action = Start again with `sealpost link new` on a network that you trust.
error-link-two-devices = Two devices used this code.
    .why = Somebody else may have seen it. Nothing was sent to either of them.
    .action = Start again with `sealpost link new`, where nobody sees the screen.
error-link-mismatch = The other device doesn't follow the pairing protocol.
    .why = Somebody may be in between, or one of the programs is faulty.
    .action = { error-link-digits-differ.action }
error-link-pairing = The link doesn't exist yet.
    .why = Its pairing is not complete.
    .action = Compare the digits on both devices first.
error-link-not-pairing = There are no digits to confirm.
    .why = The link is paired already, or the pairing is over.
    .action = `sealpost link list` shows its state.
error-link-not-ended = The link has not ended.
    .why = It still works, or waits for the other device.
    .action = End it with `sealpost link unpair`.
error-link-ended = { $reason ->
        [byPeer] The other device has unpaired.
       *[other] The link has ended.
    }
    .why = Its keys are deleted on both sides.
    .action = Pair the devices again with `sealpost link new`.
error-link-is-phone = This link belongs to a phone.
    .why = A phone's messages are those of the groups that it sees.
    .action = Use `sealpost send` and `sealpost tail`, or choose another link with --link.
error-inbox-in-use = Another program is reading these messages.
    .why = Each message of a link or a wormhole goes to one reader only.
    .action = End that program first. Nothing was lost.
error-link-lost = The relay no longer has a mailbox for this link.
    .why = The other device unpaired while this one was away, or nothing was sent for 30 days.
    .action = Pair again with `sealpost link new`, and remove this link with `sealpost link unpair`. Unsent messages are kept until then.
error-link-unconfirmed = The relay lost this link's mailbox, and the other device hasn't been seen since.
    .why = Nothing was sent for 30 days, the relay lost its data, or the other device unpaired.
    .action = Unconfirmed messages are sent again. If the other device isn't seen within 7 days, it has probably unpaired: run `sealpost link unpair`.
error-link-unheard = The other device hasn't used this link yet.
    .why = The pairing is complete here; the other device confirms it when it next runs.
    .action = No action is needed: messages wait for it.
error-link-blocked = The mailbox is full.
    .why = The other device has not collected for a while: 64 envelopes wait at the relay.
    .action = Open the link on the other device. Nothing is lost.
error-link-behind = Many messages that arrived have not been printed.
    .why = No more are fetched until they are; the rest waits at the relay.
    .action = Print them with `sealpost link messages`. Nothing is lost.
error-link-outbox-full = Too many messages wait for the other device.
    .why = { $max } wait to be collected.
    .action = Open the link on the other device, then send again. Nothing was sent.
error-link-newer-peer = The other device runs a newer version.
    .why = Some of its messages have a format that this version doesn't know, and were skipped.
    .action = Update this program, and have them sent again.
error-link-passed-over = { $count ->
        [one] 1 envelope on this link could not be read and was skipped.
       *[other] { $count } envelopes on this link could not be read and were skipped.
    }
    .why = They were damaged in transit or forged, which anyone who can change the relay's data can do. Readable messages still arrive.
    .action = If something is missing, have it sent again; `sealpost link list --seen` resets this count. If it continues, pair again on a network that you trust.
error-link-wrong-token = The relay says that the mailbox belongs to somebody else.
    .why = Another token owns it, which doesn't happen by chance.
    .action = Pair the devices again with `sealpost link new`.
error-relay-refuses = The relay refuses the request.
    .why = It should have accepted it.
    .action = Update whichever of the two programs is older. If this continues, ask whoever runs the relay.
error-relay-claims-closed = The relay creates no mailboxes for other computers.
    .why = Only the computer that it runs on may create them.
    .action = Show the code on that computer, or have its operator set `web.claims` to `open`.
error-relay-misbehaves = The relay's answers make no sense.
    .why = Something else may answer at its address, or the relay is faulty.
    .action = Check the address. If this continues, ask whoever runs the relay.
error-relay-misconfigured = The relay doesn't accept this address.
    .why = It serves only the host names that its operator listed.
    .action = Use the address that its operator gave you, or have this one added.
error-links-key-missing = The key of the links is gone.
    .why = Their data is here, but the keychain or the key file has no key for it.
    .action = Restore the keychain or the key file, or move links.db away and pair again. No new key was made.
error-links-too-new = The data of the links is from a newer Sealpost.
error-links-full = The disk is full.
    .why = The data of the links can't grow.
    .action = Free some space and try again. Nothing was lost.
error-links-damaged = The data of the links is damaged.
    .why = It differs from what was written.
    .action = Restore the data directory, or move links.db away and pair again. { -unchanged }
error-links-in-use = The data of the links is in use.
    .why = Another program has its file open.
    .action = { error-data-in-use.action }
error-links-unavailable = The data of the links can't be read or written.
    .why = { error-data-unavailable.why }
    .action = { error-data-unavailable.action }

## Lasting wormholes

error-wormhole-none = There is no wormhole yet.
    .why = This profile keeps none.
    .action = Create one with `sealpost wormhole keep new`, or with `sealpost wormhole keep join` on the other side.
error-wormhole-unknown = There is no such wormhole.
    .why = None of this profile has this name.
    .action = `sealpost wormhole keep list` shows them.
error-wormhole-needed = It isn't clear which wormhole is meant.
    .why = This profile keeps { $count }.
    .action = Name one with --wormhole; `sealpost wormhole keep list` shows them.
error-wormhole-ambiguous = It isn't clear which wormhole is meant.
    .why = More than one other side has this name.
    .action = Use the wormhole's id with --wormhole; `sealpost wormhole keep list` shows it.
error-wormhole-too-many = There are too many wormholes.
    .why = A profile keeps at most { $max }.
    .action = End one with `sealpost wormhole keep end`.
error-wormhole-name-empty = This device has no visible name.
    .why = The other side is told this device's name.
    .action = Give it one with `sealpost init --name`.
error-wormhole-not-made = The wormhole doesn't exist yet.
    .why = The other side has not used the code.
    .action = Give it the code; `sealpost wormhole keep list` shows the state.
error-wormhole-not-ended = The wormhole has not ended.
    .why = It still works, or waits for the other side.
    .action = End it with `sealpost wormhole keep end`.
error-wormhole-interrupted = The other side hasn't connected yet.
    .why = This command was interrupted. The code stays valid for ten minutes.
    .action = Run `sealpost wormhole keep tail` to keep waiting, or `sealpost wormhole keep end` to give up.
error-wormhole-unheard = The other side was never heard from.
    .why = { $has_cause ->
            [yes] { $cause }
           *[no] It had the same code, but may not know that the exchange succeeded.
        }
    .action = Check whether the other side lists it. If not, run `sealpost wormhole keep end --forget` and create a new one.
error-wormhole-not-received = The other side doesn't have it yet.
    .why = { $has_cause ->
            [yes] { $cause }
           *[no] It was not heard from in time.
        }
    .action = Nothing is lost: it is sent whenever the wormhole is open on this computer.
error-wormhole-send-interrupted = It isn't known whether the relay has it.
    .why = This command was interrupted.
    .action = { error-wormhole-not-received.action }
error-wormhole-full = Too much waits for the other side.
    .why = { $max } messages, or eight million bytes, wait to be fetched.
    .action = Open the wormhole on the other side, then send again. Nothing was sent.
error-wormhole-ended = The wormhole has ended.
    .why = One of the two sides ended it.
    .action = { -new-wormhole }
error-wormhole-ended-unread = The wormhole has ended.
    .why = { $count ->
            [one] The last message from this side may never have been read.
           *[other] The last { $count } messages from this side may never have been read.
        }
    .action = Ask the other side. { -new-wormhole }
error-wormhole-stopped = The wormhole has stopped.
    .why = It can't resume by itself.
    .action = `sealpost wormhole keep list` says why. Nothing was sent.
error-wormhole-set-back = The wormhole has stopped; nothing is lost.
    .why = The data here is older than what the relay has seen: it was restored from a copy, or a second copy of this profile is in use.
    .action = If the newer data exists, put it back and run `sealpost wormhole keep retry`. Otherwise end the wormhole with `--forget` on both sides and create a new one.
error-wormhole-crowded = { error-wormhole-set-back }
    .why = A third party was in its mailbox. It could read nothing.
    .action = Run `sealpost wormhole keep retry` later; the relay forgets it in time.
error-wormhole-damaged = What came from the other side can't be read.
    .why = It was changed in transit, or comes from another kind or version of program.
    .action = { $source ->
            [wormhole-problem] Run `sealpost wormhole keep retry`; if that doesn't help, create a new one.
           *[other] Start again with a new code.
        }
error-wormhole-refused = The relay refused the wormhole.
    .why = It is full, was asked too often, or accepts nothing this large.
    .action = Try again later, or with a shorter text.
error-wormhole-unwelcome = This relay is not to be used.
    .why = It says so itself, or requires something that this program lacks.
    .action = Use another relay.
error-mailbox-full = The wormhole's mailbox is full.
    .why = The other side has to fetch something first.
    .action = No action is needed: Sealpost tries again.
error-message-too-long = The relay refuses a message of this wormhole.
    .why = Message { $number } from this side exceeds its size limit.
    .action = Have the relay's limits raised, or run `sealpost wormhole keep move`. Nothing is lost; later messages wait.
error-wormholes-key-missing = The key of the wormholes is gone.
    .why = { error-links-key-missing.why }
    .action = { error-keys-missing.action }
error-wormholes-too-new = The data of the wormholes is from a newer Sealpost.
    .why = Its format is too new for this version.
    .action = Update this program. { -unchanged }
error-wormholes-full = The disk is full.
    .why = The data of the wormholes can't grow.
    .action = { error-links-full.action }
error-wormholes-damaged = The data of the wormholes is damaged.
    .why = { error-links-damaged.why }
    .action = Restore the data directory, or move wormholes.db away and create new ones. { -unchanged }
error-wormholes-in-use = The data of the wormholes is in use.
    .why = { error-links-in-use.why }
    .action = { error-data-in-use.action }
error-wormholes-unavailable = The data of the wormholes can't be read or written.
    .why = { error-data-unavailable.why }
    .action = { error-data-unavailable.action }
