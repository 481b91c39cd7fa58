//! The socket of a profile: a Unix socket or a named pipe that only its user can open.
//!
//! The server and the client each verify the identity of their peer.

use std::path::{Path, PathBuf};

/// The socket in a profile's folder. On Windows it is a file with the pipe's name.
pub fn path(directory: &Path) -> PathBuf {
    directory.join(if cfg!(windows) {
        "api.pipe"
    } else {
        "api.sock"
    })
}

pub(super) use self::system::{Socket, connect};

#[cfg(unix)]
mod system {
    use std::fs::{self, Permissions};
    use std::io;
    use std::os::unix::fs::{FileTypeExt as _, PermissionsExt as _, symlink};
    use std::os::unix::net::SocketAddr;
    use std::path::{Path, PathBuf};

    use tokio::net::{UnixListener, UnixStream};

    /// A listening socket, which is removed when this is dropped.
    pub(in crate::rpc) struct Socket {
        listener: UnixListener,
        path: PathBuf,
        _short_folder: Option<tempfile::TempDir>,
    }

    impl Socket {
        /// Listens at `path`, in place of what a killed holder left. A socket's path has at most
        /// about 100 bytes, so a longer one becomes a link into a private temporary folder.
        pub(in crate::rpc) fn bind(path: PathBuf) -> io::Result<Self> {
            // Callers may know the folder by another name, so its real one decides.
            let path = super::path(&path.parent().unwrap_or(&path).canonicalize()?);
            if let Ok(stale) = fs::read_link(&path)
                && fs::metadata(&stale).is_ok_and(|file| file.file_type().is_socket())
            {
                let _ = fs::remove_file(&stale);
                let _ = stale.parent().map(fs::remove_dir);
            }
            let _ = fs::remove_file(&path);
            let (mut target, mut short_folder) = (path.clone(), None);
            if SocketAddr::from_pathname(&path).is_err() {
                let private = Permissions::from_mode(0o700);
                let folder = tempfile::Builder::new()
                    .prefix("sealpost-")
                    .permissions(private)
                    .tempdir_in("/tmp")?;
                target = short_folder.insert(folder).path().join("api.sock");
                symlink(&target, &path)?;
            }
            let listener = UnixListener::bind(&target)?;
            fs::set_permissions(&target, Permissions::from_mode(0o600))?;
            Ok(Self {
                listener,
                path,
                _short_folder: short_folder,
            })
        }

        pub(in crate::rpc) async fn accept(&self) -> io::Result<UnixStream> {
            check_owner(self.listener.accept().await?.0)
        }
    }

    impl Drop for Socket {
        fn drop(&mut self) {
            let _ = fs::remove_file(&self.path);
        }
    }

    /// Fails with `PermissionDenied` if another user listens.
    pub(in crate::rpc) async fn connect(path: &Path) -> io::Result<UnixStream> {
        check_owner(UnixStream::connect(path.canonicalize()?).await?)
    }

    fn check_owner(stream: UnixStream) -> io::Result<UnixStream> {
        match stream.peer_cred()?.uid() == rustix::process::geteuid().as_raw() {
            true => Ok(stream),
            false => Err(io::ErrorKind::PermissionDenied.into()),
        }
    }
}

#[cfg(windows)]
mod system {
    use std::path::{Path, PathBuf};
    use std::{fs, io};

    use interprocess::os::windows::named_pipe::PipeListenerOptions;
    use interprocess::os::windows::named_pipe::pipe_mode::Bytes;
    use interprocess::os::windows::named_pipe::tokio::{DuplexPipeStream, PipeListener};
    use interprocess::os::windows::security_descriptor::SecurityDescriptor;

    /// A listening pipe with a random name. The name and this process's id are in a file in the
    /// profile's folder, which only the user can read or write.
    pub(in crate::rpc) struct Socket {
        listener: PipeListener<Bytes, Bytes>,
        path: PathBuf,
    }

    impl Socket {
        pub(in crate::rpc) fn bind(path: PathBuf) -> io::Result<Self> {
            let name = format!(r"\\.\pipe\sealpost-{}", crate::view::new_client_id());
            // Full access for the pipe's owner, and none for anybody else.
            let owner_only =
                SecurityDescriptor::deserialize(widestring::u16cstr!("D:P(A;;GA;;;OW)"))?;
            let options = PipeListenerOptions::new()
                .path(name.as_str())
                .accept_remote(false);
            let listener = options
                .security_descriptor(Some(owner_only))
                .create_tokio_duplex()?;
            fs::write(&path, format!("{name}\n{}\n", std::process::id()))?;
            Ok(Self { listener, path })
        }

        pub(in crate::rpc) async fn accept(&self) -> io::Result<DuplexPipeStream<Bytes>> {
            self.listener.accept().await
        }
    }

    impl Drop for Socket {
        fn drop(&mut self) {
            let _ = fs::remove_file(&self.path);
        }
    }

    /// Fails with `PermissionDenied` if another process than the file names has the pipe.
    pub(in crate::rpc) async fn connect(path: &Path) -> io::Result<DuplexPipeStream<Bytes>> {
        let text = fs::read_to_string(path)?;
        let (name, holder) = text.split_once('\n').ok_or(io::ErrorKind::NotFound)?;
        let stream = DuplexPipeStream::connect_by_path(name).await?;
        match holder.trim().parse() == Ok(stream.server_process_id()?) {
            true => Ok(stream),
            false => Err(io::ErrorKind::PermissionDenied.into()),
        }
    }
}
