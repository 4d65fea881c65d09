//! The addresses on which processes listen. Only Linux lists them.

use std::{
    collections::BTreeSet,
    fs,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
};

const LISTEN: &str = "0A";

/// Those of this network namespace.
pub fn all() -> BTreeSet<SocketAddr> {
    let tables = ["/proc/net/tcp", "/proc/net/tcp6"].map(|path| fs::read_to_string(path).unwrap_or_default());
    tables.iter().flat_map(|table| table.lines()).filter_map(parse).collect()
}

/// The address through which this machine reaches a listener.
pub fn reachable(listener: IpAddr) -> IpAddr {
    match listener.to_canonical() {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => Ipv4Addr::LOCALHOST.into(),
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => Ipv6Addr::LOCALHOST.into(),
        address => address,
    }
}

/// The kernel prints an address as 32-bit words in the machine's byte order.
fn parse(line: &str) -> Option<SocketAddr> {
    let [_, local, _, LISTEN, ..] = Vec::from_iter(line.split_whitespace())[..] else { return None };
    let (address, port) = local.split_once(':')?;
    let word = |digits| u32::from_str_radix(str::from_utf8(digits).ok()?, 16).ok().map(u32::to_ne_bytes);
    let bytes = address.as_bytes().chunks(8).map(word).collect::<Option<Vec<_>>>()?.concat();
    let address = <[u8; 4]>::try_from(&*bytes).map(IpAddr::from).or(<[u8; 16]>::try_from(&*bytes).map(IpAddr::from));
    Some(SocketAddr::new(address.ok()?, u16::from_str_radix(port, 16).ok()?))
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;
    use std::net::TcpListener;

    #[test]
    fn a_listener_is_found_and_a_damaged_line_is_skipped() {
        // a machine may lack IPv6
        for listener in ["127.0.0.2:0", "[::1]:0"].into_iter().filter_map(|at| TcpListener::bind(at).ok()) {
            assert!(all().contains(&listener.local_addr().unwrap()));
        }
        let (line, mut random) = ("0: 0100007F:1F90 00000000:0000 0A 0", fastrand::Rng::with_seed(85));
        for _ in 0..2000 {
            let (mut damaged, at) = (Vec::from_iter(line.chars()), random.usize(..line.len()));
            damaged[at] = random.choice(['é', 'G', '-']).unwrap();
            assert!(parse(&String::from_iter(damaged)).is_none_or(|found| Some(found) == parse(line)));
        }
    }
}
