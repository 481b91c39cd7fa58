//! Writes a version's folder of kept data, with that version's programs.

use std::io::{self, Read as _};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{fs, thread};

use anyhow::{Context as _, ensure};
use sealpost_protocol::address::RelayAddress;

use super::{
    Contents, DUMP, GROUP, KEPT_FILE, KeptFile, NOTES, UNFINISHED_FILE, UnderWay, WEB_LISTEN,
    WEB_URL, back_up, copy, folder_of_all, keep_wormhole, link, now_s, receive, texts,
    use_database, write_texts,
};
use crate::device_process::{Device, pair};
use crate::postgres::Postgres;
use crate::process::wait_until;
use crate::program::Program;
use crate::relay_process::{FILES_ON, RelayProcess};

/// More than an upload's first chunk needs, and less than [`UNFINISHED_FILE`] does.
const UPLOAD_BYTES_MAX: u64 = (1 << 20) + (8 << 10);

/// Keeps the data of the programs in a folder, and returns where.
///
/// # Errors
///
/// When their version's data is kept already, or a command fails.
pub fn keep(programs: &Path) -> anyhow::Result<PathBuf> {
    let client = programs.join(Program::Client.file_name());
    let version = output_of(Command::new(&client).arg("--version"))?;
    let folder = folder_of_all().join(version.split_whitespace().nth(1).context("no version")?);
    ensure!(!folder.exists(), "data of this version is kept already");
    let mut relay = RelayProcess::stopped(&FILES_ON)?;
    relay.configure(&[WEB_LISTEN]);
    relay.use_program(&programs.join(Program::Relay.file_name()));
    relay.resume()?;
    let device = |profile, name| {
        let mut device = Device::bare(profile)?;
        device.use_program(&client);
        device.run_well(&["init", "--name", name, "--key-store", "file"])?;
        anyhow::Ok(device)
    };
    let (laptop, phone) = (device("laptop", "Laptop")?, device("phone", "Phone")?);
    let address = relay.address()?;
    pair(&laptop, &phone, GROUP, &address)?;
    converse(&laptop, &phone)?;
    interrupt_transfer(&laptop, &phone, &address)?;
    laptop.run_well(&["group", "new", NOTES, "--relay", &address])?;
    write_texts(&laptop, NOTES, &["Written while nobody else was there"])?;
    link(&laptop, &phone, WEB_URL)?;
    keep_wormhole(&laptop, &phone, WEB_URL)?;
    let under_way = UnderWay::write(&laptop, &mut relay)?;
    output_of(&mut relay.command(&["make-private", "--keep-devices"]))?;
    let backup = back_up(&laptop)?;
    let contents = Contents {
        laptop: texts(&laptop, GROUP)?,
        phone: texts(&phone, GROUP)?,
        notes: texts(&laptop, NOTES)?,
        phone_messages: phone.run_well(&["messages"])?,
        under_way,
        at_s: now_s()?,
    };
    copy(&laptop.data(), &folder.join("laptop"))?;
    copy(&phone.data(), &folder.join("phone"))?;
    copy(relay.folder(), &folder.join("relay"))?;
    fs::copy(&backup, folder.join("backup"))?;
    fs::write(
        folder.join("contents.json"),
        serde_json::to_vec_pretty(&contents)?,
    )?;

    let server = Postgres::start()?;
    use_database(&mut relay, &server);
    output_of(&mut relay.command(&["migrate"]))?;
    server.write_dump(&folder.join(DUMP))?;
    Ok(folder)
}

/// Texts, a reply, an edit, a reaction, a deletion, a timer, receipts and a downloaded file.
fn converse(laptop: &Device, phone: &Device) -> anyhow::Result<()> {
    // The group's name is still on its way to the phone, so it goes by its number.
    write_texts(laptop, "1", &["Milk", "und Brot: äöü 漢字 🥖", "A mistake"])?;
    receive(phone, "1", 3)?;
    phone.run_well(&["send", "Got it", "--reply", "1", "--wait", "60"])?;
    phone.run_well(&["react", "2", "👍"])?;
    laptop.run_well(&["edit", "1", "Milk, please"])?;
    laptop.run_well(&["delete", "3"])?;
    laptop.run_well(&["group", "timer", "4w"])?;
    write_texts(laptop, "1", &["Disappears after four weeks"])?;
    laptop.run_well(&["group", "timer", "off"])?;
    laptop.run_well(&[
        "send",
        "--file",
        &source(laptop, KEPT_FILE)?,
        "--wait",
        "60",
    ])?;
    output_of(&mut phone.command(&["save", "--to", "-", "--wait", "60"])).map(drop)
}

/// Leaves the first of a transfer's two chunks on the relay and on the phone.
fn interrupt_transfer(laptop: &Device, phone: &Device, address: &str) -> anyhow::Result<()> {
    let relay = RelayAddress::parse(address)?;
    let push_port = stalling_proxy(relay.push_port())?;
    let stalling = RelayAddress::new(
        *relay.public_key(),
        relay.host(),
        relay.receive_port(),
        push_port,
    )?;
    laptop.run_well(&["group", "relay", &stalling.to_text()])?;
    let mut receiving = phone.start(&["tail"])?;
    let path = source(laptop, UNFINISHED_FILE)?;
    let mut sending = laptop.start(&["send", "--file", &path, "--wait", "60"])?;
    let transfer = wait_until("the first chunk", || {
        let second = phone.run_well(&["files"]).ok()?.into_iter().nth(1);
        second.filter(|transfer| transfer["done_bytes"] != 0)
    })?;
    ensure!(transfer["state"] != "done", "the upload didn't stall");
    sending.terminate()?;
    receiving.terminate()?;
    laptop.run_well(&["group", "relay", address]).map(drop)
}

/// Forwards a new port to `target`, but only the first [`UPLOAD_BYTES_MAX`] of each connection.
fn stalling_proxy(target: u16) -> io::Result<u16> {
    let listener = TcpListener::bind("127.0.0.1:0")?;
    let port = listener.local_addr()?.port();
    let forward = move |client: TcpStream| {
        let server = TcpStream::connect(("127.0.0.1", target))?;
        thread::scope(|scope| {
            scope.spawn(|| io::copy(&mut &server, &mut &client));
            let _ = io::copy(&mut (&client).take(UPLOAD_BYTES_MAX), &mut &server);
            let _ = io::copy(&mut &client, &mut io::sink());
            server.shutdown(Shutdown::Both)
        })
    };
    thread::spawn(move || {
        for client in listener.incoming().flatten() {
            thread::spawn(move || forward(client));
        }
    });
    Ok(port)
}

/// Writes a file to send, and returns its path.
fn source(device: &Device, file: KeptFile) -> io::Result<String> {
    let path = device.folder().join(file.name);
    fs::write(&path, file.contents())?;
    Ok(path.display().to_string())
}

fn output_of(command: &mut Command) -> anyhow::Result<String> {
    let output = command.output()?;
    ensure!(output.status.success(), "{output:?}");
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
