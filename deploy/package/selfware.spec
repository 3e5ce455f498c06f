# Packs what scripts/release.sh has installed into $SELFWARE_ROOT, unchanged and reproducibly.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _binary_payload w6.gzdio
%global _buildhost selfware
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name: selfware
Version: %{number}
Release: 1
Summary: Supervisor of programs on a cluster
License: MPL-2.0
URL: https://github.com/selfware/selfware
AutoReqProv: no
Requires(pre): coreutils, grep
Requires(post): /usr/sbin/groupadd, coreutils, grep
Recommends: ca-certificates, (crun or runc), (catatonit or tini-static)
Suggests: wireguard-go

%description
selfware keeps ordinary programs running on several machines, with supervision
trees, restart budgets and a reason for each decision.

Installing starts nothing, and upgrading restarts no supervised program.

%install
mkdir -p "$RPM_BUILD_ROOT"
cp -a "$SELFWARE_ROOT/." "$RPM_BUILD_ROOT"
mv "$RPM_BUILD_ROOT/usr/share/zsh/vendor-completions" "$RPM_BUILD_ROOT/usr/share/zsh/site-functions"

%pre
%include %{_sourcedir}/preinst

%post
%include %{_sourcedir}/postinst

%preun
%include %{_sourcedir}/prerm

%postun
%include %{_sourcedir}/postrm

%files
%config(noreplace) /etc/needrestart/*/selfware*
/usr/bin/selfware-node
/usr/lib/systemd/system/selfware-node*.service
/usr/share/bash-completion/completions/selfware-node
/usr/share/fish/vendor_completions.d/selfware-node.fish
/usr/share/zsh/site-functions/_selfware-node
/usr/share/selfware
%doc /usr/share/doc/selfware
%doc /usr/share/man/man*/selfware*
