//! A partitioned hash join of both sides, so that neither server sorts. It keeps keys and hashes, and no values.

use super::{Keys, Layout};
use std::{
    collections::HashMap,
    hash::{BuildHasher, Hash, Hasher, RandomState},
    io::{self, Read, Seek, SeekFrom, Write},
};

/// A partition's buffer is spilled at this size.
const CHUNK_BYTES: usize = if cfg!(test) { 64 } else { 64 * 1024 };
/// A larger partition is joined in several passes.
const CHUNKS_PER_PASS: usize = if cfg!(test) { 2 } else { 64 };
/// A record is its side, the length of its key, the hash of its values, and its key.
const HEADER_BYTES: usize = 1 + 2 + 8;
const MAX_KEY_BYTES: usize = 1024;

/// A temporary file.
pub trait Spill: Read + Write + Seek + Send {}
impl<T: Read + Write + Seek + Send> Spill for T {}

/// Finds the keys on which the sides disagree.
pub struct Join {
    hasher: RandomState,
    partitions: Vec<Partition>,
    spill: Box<dyn Spill>,
    spilled: u64,
}

#[derive(Default)]
struct Partition {
    buffer: Vec<u8>,
    /// The offset and length of each spilled chunk.
    chunks: Vec<(u64, usize)>,
}

/// The rows of a key, by side.
#[derive(Default)]
struct Group {
    rows: [u64; 2],
    hashes: [[u8; 8]; 2],
}

impl Join {
    /// `spill` must be empty. It stays unused for up to about 16 MiB of keys.
    pub fn new(spill: Box<dyn Spill>) -> Self {
        let partitions = (0..256).map(|_| Partition::default()).collect();
        Self { hasher: RandomState::new(), partitions, spill, spilled: 0 }
    }

    /// Adds a row of a side.
    pub fn add(&mut self, layout: &Layout, side: usize, key: &str, values: &[Option<&str>]) -> Result<(), String> {
        if key.len() > MAX_KEY_BYTES {
            return Err(format!("a key has {} bytes; the limit is {MAX_KEY_BYTES}", key.len()));
        }
        let mut hash = self.hasher.build_hasher();
        for (column, value) in values.iter().enumerate() {
            value.map(|value| layout.canonical(column, value)).hash(&mut hash);
        }
        let Partition { buffer, chunks } = &mut self.partitions[usize::from(self.hasher.hash_one(key) as u8)];
        if buffer.len() + HEADER_BYTES + key.len() > CHUNK_BYTES {
            self.spill.write_all(buffer).map_err(spill_failed)?;
            chunks.push((self.spilled, buffer.len()));
            self.spilled += buffer.len() as u64;
            buffer.clear();
        }
        buffer.reserve_exact(CHUNK_BYTES - buffer.len());
        buffer.push(side as u8);
        buffer.extend_from_slice(&(key.len() as u16).to_le_bytes());
        buffer.extend_from_slice(&hash.finish().to_le_bytes());
        buffer.extend_from_slice(key.as_bytes());
        Ok(())
    }

    /// The arguments for [`Self::compare`], once all rows are added. Each key is in one pass.
    pub fn passes(&self) -> Vec<(usize, u64)> {
        let partitions = self.partitions.iter().enumerate();
        partitions.flat_map(|(index, partition)| (0..partition.passes()).map(move |pass| (index, pass))).collect()
    }

    /// Returns the number of keys in a pass, and those that disagree.
    pub fn compare(&mut self, (index, pass): (usize, u64), keys: Keys) -> Result<(u64, Vec<String>), String> {
        let (partition, mut chunk) = (&self.partitions[index], Vec::new());
        let (passes, mut groups) = (partition.passes(), HashMap::<Box<[u8]>, Group>::new());
        let mut add = |mut records: &[u8]| {
            while let Some((&[side, low, high, ref hash @ ..], rest)) = records.split_first_chunk::<HEADER_BYTES>()
                && let Some((key, rest)) = rest.split_at_checked(u16::from_le_bytes([low, high]).into())
            {
                if passes == 1 || (self.hasher.hash_one(key) >> 8) % passes == pass {
                    let group = groups.entry(key.into()).or_default();
                    group.rows[usize::from(side)] += 1;
                    group.hashes[usize::from(side)] = *hash;
                }
                records = rest;
            }
        };
        for &(offset, length) in &partition.chunks {
            chunk.resize(length, 0);
            self.spill.seek(SeekFrom::Start(offset)).map_err(spill_failed)?;
            self.spill.read_exact(&mut chunk).map_err(spill_failed)?;
            add(&chunk);
        }
        add(&partition.buffer);
        let different = groups.iter().filter(|(_, of)| keys.judge(of.rows, of.hashes[0] == of.hashes[1]).is_some());
        Ok((groups.len() as u64, different.map(|(key, _)| String::from_utf8_lossy(key).into_owned()).collect()))
    }
}

impl Partition {
    fn passes(&self) -> u64 {
        (self.chunks.len() / CHUNKS_PER_PASS + 1) as u64
    }
}

fn spill_failed(error: io::Error) -> String {
    format!("the temporary file failed: {error}; set TMPDIR to a writable directory with free space")
}
